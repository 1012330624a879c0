//! Functions, conditions, rules, loops and limits. Where AWS's reference has an example, the expected value is the one that it prints.

use template::{Attribute, Environment, Stack, Template};

const HEAD: &str = "
Parameters:
  Stage: {Type: String, Default: prod}
  Zones: {Type: CommaDelimitedList, Default: 'a, b'}
  Hidden: {Type: String, NoEcho: true, Default: SECRET}
Mappings: {Sizes: {prod: {Disk: 100, Names: [x, y]}}}
Conditions:
  IsLarge: !And [!Condition IsProd, !Not [{Condition: IsTest}]]
  IsProd: !Equals [!Ref Stage, prod]
  IsTest: !Or [!Equals [!Ref Stage, test], !Equals [True, 'false']]
";

fn stack(text: &str, given: &[(&str, &str)]) -> Result<Stack, String> {
    let [stack, region, partition, account] = ["app", "eu-west-1", "aws", "111122223333"].map(str::to_owned);
    let environment = Environment { stack, region, partition, account, ..Environment::default() };
    let given = given.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
    let stack = Template::parse(text, &given).and_then(|template| Stack::new(template, &given, environment));
    stack.map_err(|problems| problems.iter().map(|problem| problem.text.as_str()).collect::<Vec<_>>().join("; "))
}

/// Evaluates `HEAD` and `body` with the given parameters. Returns the errors, or the resources in creation order as
/// `Id=description` and then the outputs as `Name:value`. A resource without a known description is only its id.
fn evaluate(body: &str, given: &[(&str, &str)]) -> String {
    let show = |stack: Stack| {
        let known = stack.known();
        let resources = stack.resources().iter().map(|resource| match stack.wanted(resource, &known) {
            Ok(wanted) => match wanted.value("Description").and_then(|text| text.as_str()) {
                Some(text) => format!("{}={text}", resource.id),
                None => resource.id.clone(),
            },
            Err(problem) => problem.text,
        });
        let outputs = stack.outputs(&known).expect("texts").into_iter();
        let outputs = outputs.map(|output| format!("{}:{}", output.name, output.value.as_deref().unwrap_or("?")));
        resources.chain(outputs).collect::<Vec<_>>().join(" ")
    };
    stack(&format!("{HEAD}{body}"), given).map_or_else(|problems| problems, show)
}

fn key(id: &str, description: &str, more: &str) -> String {
    format!("  {id}: {{Type: 'AWS::KMS::Key', Properties: {{Description: {description}}}, {more}}}\n")
}

fn parameter(id: &str, value: &str) -> String {
    format!("  {id}: {{Type: 'AWS::SSM::Parameter', Properties: {{Type: String, Value: {value}}}}}\n")
}

#[test]
fn functions_compute_their_values() {
    for (expression, expected) in [
        ("!Base64 AWS CloudFormation", "QVdTIENsb3VkRm9ybWF0aW9u"),
        ("!Join [':', [a, !Ref 'AWS::NoValue', c]]", "a:c"),
        ("!Join ['+', !Split ['|', 'a||c|']]", "a++c+"),
        ("!Select ['1', [apples, grapes]]", "grapes"),
        ("!Select [1, !Ref Zones]", "b"),
        ("!Join [' ', !Cidr [192.168.0.0/24, 3, 5]]", "192.168.0.0/27 192.168.0.32/27 192.168.0.64/27"),
        ("!Select [1, !Cidr ['2001:db8::/56', 2, 64]]", "2001:db8:0:1::/64"),
        ("!Select [0, !GetAZs '']", "eu-west-1a"),
        ("!FindInMap [Sizes, !Ref Stage, Disk]", "100"),
        ("!Join [',', !FindInMap [Sizes, prod, Names]]", "x,y"),
        ("!FindInMap [Sizes, test, Disk, {DefaultValue: 5}]", "5"),
        ("!If [IsLarge, large, !Ref Missing]", "large"),
        ("!If [IsTest, a, !If [IsProd, b, c]]", "b"),
        ("{'Fn::Length': !Ref Zones}", "2"),
        ("!ToJsonString {a: [1, !Ref Stage], b: !Ref 'AWS::NoValue'}", r#"{"a":[1,"prod"]}"#),
        ("!Sub ['${a}${a}${!a}-${AWS::Region}', {a: !Ref Stage}]", "prodprod${a}-eu-west-1"),
        ("!Select [1, !Split [/, !Ref 'AWS::StackId']]", "app"),
        ("{'Fn::Length': !Ref 'AWS::NotificationARNs'}", "0"),
    ] {
        assert_eq!(evaluate(&format!("Resources:\n{}", key("K", expression, "")), &[]), format!("K={expected}"));
    }
}

#[test]
fn invalid_arguments_are_named_without_secrets() {
    for (expression, expected) in [
        ("null", "a text is expected, and null without quotes is null"),
        ("!Join ['', [a, ~]]", "Fn::Join: a text is expected, and ~ without quotes is null"),
        ("!Join [a]", "Fn::Join: a list of a delimiter and a list is expected"),
        ("!Select [2, [a, b]]", "Fn::Select: the index is past the end of a list of 2"),
        ("!Split ['', a]", "Fn::Split: the delimiter is empty"),
        ("!Cidr [10.0.0.0/24, 2, 8]", "Fn::Cidr: the block is too small for these subnets"),
        ("!FindInMap [Sizes, test, Disk]", "Fn::FindInMap: Mappings has no Sizes.test.Disk"),
        ("!FindInMap [Sizes, !Ref Hidden, Disk]", "Fn::FindInMap: Mappings has no such value"),
        ("!If [IsOther, a, b]", "there is no condition IsOther"),
        ("'{{resolve:ssm:a}'", "a dynamic reference has no closing }}"),
        ("'{{resolve:s3:a}}'", "a dynamic reference names ssm, ssm-secure or secretsmanager"),
        ("'{{resolve:ssm-secure:a}}'", "a reference to a secret can only be in the value of a secret or parameter"),
    ] {
        let actual = evaluate(&format!("Resources:\n{}", key("K", expression, "")), &[]);
        assert_eq!(actual, format!("K: Description: {expected}"));
    }
}

#[test]
fn conditions_select_resources_properties_and_outputs() {
    let resources = key("A", "!If [IsProd, !Ref B, !Ref 'AWS::NoValue']", "")
        + "  B: {Type: 'AWS::IAM::User', Condition: IsProd}\n";
    let body = format!("Resources:\n{resources}Outputs: {{O: {{Value: !Ref B, Condition: IsProd}}}}");
    assert_eq!(evaluate(&body, &[]), "B A=app-B O:app-B");
    assert_eq!(evaluate(&body, &[("Stage", "test")]), "A");

    // Errors in resources.
    for (resources, expected) in [
        (
            key("A", "!Ref B", "") + &key("B", "b", "Condition: IsTest"),
            "A: Description: B is not created, because its condition is false",
        ),
        (key("A", "a", "Condition: IsOther"), "A: there is no condition IsOther"),
        (parameter("P", "!Ref 'AWS::NoValue'"), "P: the property Value is missing"),
    ] {
        assert_eq!(evaluate(&format!("Resources:\n{resources}"), &[]), expected);
    }

    // Errors in conditions. `HEAD` ends with its `Conditions` section, which these lines continue.
    let with = |condition: &str| evaluate(&format!("{condition}\nResources:\n{}", key("K", "k", "")), &[]);
    assert_eq!(with("  A: !Not [!Condition B]\n  B: !Not [!Condition A]"), "conditions depend on each other: A, B");
    assert_eq!(with("  A: !Equals [!Ref K, a]"), "A: there is no parameter K");
    assert_eq!(with("  A: !Ref Stage"), "A: a condition is expected");
}

#[test]
fn rules_reject_values_of_parameters() {
    let body = format!(
        "Rules:
  Small:
    RuleCondition: !Equals [!Ref Stage, test]
    Assertions: [{{Assert: !EachMemberEquals [!Ref Zones, a], AssertDescription: tests have one zone}}]
  Named:
    Assertions: [{{Assert: !EachMemberIn [!Ref Zones, [a, b]]}}, {{Assert: !Contains [[prod, test], !Ref Stage]}}]
Resources:\n{}",
        key("K", "k", "")
    );
    for (given, expected) in [
        (&[][..], "K=k"),
        (&[("Stage", "test"), ("Zones", "a")], "K=k"),
        (&[("Stage", "test")], "Small: tests have one zone"),
        (&[("Zones", "c")], "Named: the parameters break this rule"),
        (&[("Stage", "other")], "Named: the parameters break this rule"),
    ] {
        assert_eq!(evaluate(&body, given), expected);
    }
}

#[test]
fn loops_repeat_resources_and_outputs() {
    let body = "
Transform: AWS::LanguageExtensions
Resources:
  Fn::ForEach::Zones:
    - Zone
    - !Ref Zones
    - Fn::ForEach::Uses:
        - Use
        - [x-1]
        - Key${Zone}&{Use}: {Type: 'AWS::KMS::Key', Properties: {Description: !Sub '${Zone}/${Use}/${Stage}'}}
      User${Zone}: {Type: 'AWS::IAM::User', Properties: {UserName: !Ref Zone}}
Outputs:
  Fn::ForEach::Names: [Zone, [c], {'Name${Zone}': {Value: {Ref: !Sub 'User${Zone}'}}}]";
    assert_eq!(evaluate(body, &[("Zones", "b,c")]), "Keybx1=b/x-1/prod Userb Keycx1=c/x-1/prod Userc Namec:c");
    assert_eq!(evaluate(body, &[("Zones", "c,c")]), "Keycx1 is there twice");
}

#[test]
fn a_resource_follows_those_that_it_names() {
    let after = |id, other| key(id, "k", &format!("DependsOn: {other}"));
    for (resources, expected) in [
        ([after("C", "[]"), after("A", "[]"), after("B", "[]")].concat(), "C=k A=k B=k"),
        ([key("A", "!Sub '${B.Arn}'", ""), after("B", "C"), after("C", "[]")].concat(), "C=k B=k A"),
        ([after("A", "C"), after("C", "[D]"), after("D", "C")].concat(), "resources depend on each other: C, D"),
        (after("A", "A"), "resources depend on each other: A"),
        (after("A", "Z"), "A: there is no resource Z"),
    ] {
        assert_eq!(evaluate(&format!("Resources:\n{resources}"), &[]), expected);
    }
}

#[test]
fn a_resolved_secret_reaches_its_property_and_no_output() {
    let copy = parameter("P", "!Join ['', ['a {{resolve:secretsmanager:', !Ref S, '}}']]");
    let text = format!(
        "Resources:\n  S: {{Type: 'AWS::SecretsManager::Secret'}}\n{copy}Outputs: {{O: {{Value: !GetAtt P.Value}}}}"
    );
    let stack = stack(&text, &[]).unwrap_or_else(|problems| panic!("{problems}"));
    let [secret, copy] = stack.resources().first_chunk().unwrap();
    let mut known = stack.known();

    // The reference contains the secret's ARN, so it is unknown until the secret exists.
    assert!(stack.references(copy, &known).unwrap().is_empty());

    stack.learn(secret, [("Ref", Attribute::Text("ARN".to_owned()))].into(), &mut known).unwrap();
    let reference = "{{resolve:secretsmanager:ARN}}";
    assert_eq!(Vec::from_iter(stack.references(copy, &known).unwrap()), [reference]);
    assert_eq!(stack.wanted(copy, &known).unwrap().value("Value"), None);

    // The secret's value looks like a reference, and must not be resolved again. The output keeps the reference.
    stack.resolve(copy, [(reference.to_owned(), "{{resolve:ssm:b}}".to_owned())].into(), &mut known).unwrap();
    assert_eq!(stack.wanted(copy, &known).unwrap().value("Value").unwrap(), "a {{resolve:ssm:b}}");
    assert_eq!(stack.outputs(&known).unwrap()[0].value, Some(format!("a {reference}")));
}

#[test]
fn a_template_that_expands_beyond_a_limit_is_rejected_by_its_name() {
    // Each parameter doubles the value of the one before. With `K` and `P0`, there are `length + 2` resources.
    let chain = |first: &str, length: usize| {
        let next = |at: usize| parameter(&format!("P{}", at + 1), &format!("!Sub '${{P{at}.Value}}${{P{at}.Value}}'"));
        key("K", "k", "") + &parameter("P0", first) + &(0..length).map(next).collect::<String>()
    };
    let nested = |wrap: &dyn Fn(String) -> String, depth| (0..depth).fold("a".to_owned(), |inner, _| wrap(inner));
    let doubling = nested(&|inner| format!("!Sub ['${{a}}${{a}}${{a}}${{a}}', {{a: {inner}}}]"), 20);
    let loops = (0..15).fold("a".to_owned(), |inner, at| {
        format!("{{'Fn::ForEach::L': [I{at}, [a, b, c, d], {{'${{I{at}}}': {inner}}}]}}")
    });
    let references: String = (0..61).map(|at| format!("{{{{resolve:ssm:{at}}}}}")).collect();

    let expansion = "expands to more than the limit of 16777216 bytes";
    for (resources, limit) in [
        (chain("a", 24), expansion),
        (chain("!Ref K", 24), expansion),
        (parameter("P", &doubling), expansion),
        (parameter("P", &loops), expansion),
        (parameter("P", &format!("'{references}'")), "the limit of 60 dynamic references"),
        (chain("a", 499), "Resources has more than the limit of 500 entries"),
        (parameter("P", &"a".repeat(1 << 20)), "the limit of 1048576 bytes"),
    ] {
        let actual = evaluate(&format!("Resources:\n{resources}"), &[]);
        assert!(actual.contains(limit), "{actual:.300}");
    }

    // These end only if each attribute is evaluated once, and if a key is not compared with every other.
    assert!(evaluate(&format!("Resources:\n{}", chain("''", 498)), &[]).ends_with("P498"));
    let keys: String = (0..80_000).map(|at| format!(" k{at}: 1\n")).collect();
    assert_eq!(evaluate(&format!("Metadata:\n{keys}Resources:\n{}", key("K", "k", "")), &[]), "K=k");
}

#[test]
fn a_mistake_beside_a_new_resource_is_found_before_that_is_created() {
    let rule = |targets: &str| format!("{{Type: 'AWS::Events::Rule', Properties: {{Targets: {targets}}}}}");
    let secret =
        |how: &str| format!("{{Type: 'AWS::SecretsManager::Secret', Properties: {{GenerateSecretString: {how}}}}}");
    // `!Ref K` and dynamic references have no value yet. "K=k R" means that no mistake was found.
    for (resource, expected) in [
        (rule("[{Id: a, Arn: !Ref K, RetryPolicy: {MaximumRetryAttempts: '{{resolve:ssm:a}}'}}]"), "K=k R"),
        (rule("!Split [a, !Ref K]"), "K=k R"),
        (rule("!Ref K"), "K=k R: Targets: a list is expected"),
        (rule("[{Arn: !Ref K}]"), "K=k R: Targets: a target must have an Id"),
        (rule("[{Id: a, Arn: !Ref K, Inputt: b}]"), "K=k R: Targets: there is no member Inputt"),
        (secret("{GenerateStringKey: a, SecretStringTemplate: '{{resolve:ssm-secure:a}}'}"), "K=k R"),
        (
            secret("{ExcludeCharacters: '{{resolve:ssm-secure:a}}'}"),
            "R: GenerateSecretString: a reference to a secret can only be in the value of a secret or parameter",
        ),
    ] {
        assert_eq!(evaluate(&format!("Resources:\n{}  R: {resource}", key("K", "k", "")), &[]), expected);
    }
}
