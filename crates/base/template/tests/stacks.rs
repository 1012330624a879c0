//! Complete templates, compared with clusters that have some of their resources.

use expect_test::{Expect, expect};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use template::{Attribute, Change, Environment, Found, Stack, Template, compare};

const ACCOUNT: &str = "111122223333";

fn stack(text: &str, parameters: &[(&str, &str)]) -> Result<Stack, String> {
    let environment = Environment {
        stack: "app".to_owned(),
        region: "eu-west-1".to_owned(),
        partition: "aws".to_owned(),
        account: ACCOUNT.to_owned(),
        ..Environment::default()
    };
    let given: BTreeMap<String, String> =
        parameters.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
    let stack = Template::parse(text, &given).and_then(|template| Stack::new(template, &given, environment));
    stack.map_err(|problems| problems.iter().map(|problem| format!("{problem}\n")).collect())
}

/// The existing resources, as logical id, members and attributes. An empty attribute stands for `Attribute::Withheld`.
type Cluster = [(&'static str, Value, &'static [(&'static str, &'static str)])];

/// Asserts the changes that a template makes, with the new values.
fn check(text: &str, parameters: &[(&str, &str)], cluster: &Cluster, expected: Expect) {
    let report = match stack(text, parameters) {
        Ok(stack) => plan(&stack, cluster),
        Err(problems) => problems,
    };
    expected.assert_eq(&report);
}

// Prints `action id account name` for each resource with its edits below, and then the outputs. `later` and `?`
// stand for values that are not known.
fn plan(stack: &Stack, cluster: &Cluster) -> String {
    let mut known = stack.known();
    let mut report = String::new();
    for resource in stack.resources() {
        let found = cluster.iter().find(|(id, ..)| *id == resource.id).map(|(_, members, attributes)| {
            let members = members.as_object().expect("an object").iter();
            let attribute = |(name, value): &(&'static str, &'static str)| match *value {
                "" => (*name, Attribute::Withheld),
                value => (*name, Attribute::Text(value.to_owned())),
            };
            let names = |name: &String| -> &'static str { name.clone().leak() };
            Found {
                members: members.map(|(name, value)| (names(name), value.clone())).collect(),
                attributes: attributes.iter().map(attribute).collect(),
            }
        });
        if let Some(found) = &found {
            stack.learn(resource, found.attributes.clone(), &mut known).expect("valid attributes");
        }

        let wanted = match stack.wanted(resource, &known) {
            Ok(wanted) => wanted,
            Err(problem) => return report + &format!("{problem}\n"),
        };
        let (action, edits) = match compare(&wanted, found.as_ref()) {
            Ok(Change::Nothing) => ("keep", vec![]),
            Ok(Change::Create(edits)) => ("create", edits),
            Ok(Change::Update(edits)) => ("change", edits),
            Err(problem) => return report + &format!("{problem}\n"),
        };

        let id = &resource.id;
        let name = wanted.name.as_deref().unwrap_or("?");
        report += &format!("{action} {id} {} {name}\n", wanted.account);
        for edit in edits {
            let value = edit.value.as_ref().map_or("later".to_owned(), ToString::to_string);
            report += &format!("  {edit:?} = {value}\n");
        }
    }

    for output in stack.outputs(&known).expect("outputs are texts") {
        let secret = if output.is_secret { " (secret)" } else { "" };
        report += &format!("{}: {}{secret}\n", output.name, output.value.as_deref().unwrap_or("?"));
    }
    report
}

const APP: &str = r#"
Parameters:
  Team: {Type: String, Default: red}
  Password: {Type: String, NoEcho: true}
Resources:
  Login:
    Type: AWS::SecretsManager::Secret
    Properties:
      Name: !Sub ${AWS::StackName}/${Team}
      KmsKeyId: !GetAtt Key.Arn
      SecretString: !Join ['', ['ann:', !Ref Password]]
  Key:
    Type: AWS::KMS::Key
    Properties:
      KeySpec: SYMMETRIC_DEFAULT
      KeyPolicy:
        Version: 2012-10-17
        Statement:
          - Effect: Allow
            Principal: {AWS: [!Sub 'arn:${AWS::Partition}:iam::${AWS::AccountId}:root', !GetAtt Reader.Arn]}
            Action: 'kms:*'
            Resource: '*'
      Tags: [{Key: team, Value: !Ref Team}]
  Alias:
    Type: AWS::KMS::Alias
    Properties: {AliasName: alias/app, TargetKeyId: !Ref Key}
  Reader:
    Type: AWS::IAM::Role
    Properties:
      Path: /app/
      AssumeRolePolicyDocument: {Statement: {Effect: Allow, Principal: '*', Action: 'sts:AssumeRole'}}
Outputs:
  Role: {Value: !GetAtt Reader.Arn}
  Key: {Value: !Ref Key}
  Password: {Value: !Ref Password}
"#;

#[test]
fn a_new_cluster_gets_everything_in_order() {
    check(
        APP,
        &[("Password", "pw")],
        &[],
        expect![[r#"
        create Reader 111122223333 app-Reader
          Path = "/app/"
          AssumeRolePolicyDocument = {"Statement":{"Effect":"Allow","Principal":"*","Action":"sts:AssumeRole"}}
        create Key 111122223333 alias/lockstep/app/Key
          KeySpec = "SYMMETRIC_DEFAULT"
          KeyPolicy = {"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":{"AWS":["arn:aws:iam::111122223333:root","arn:aws:iam::111122223333:role/app/app-Reader"]},"Action":"kms:*","Resource":"*"}]}
          Tags +team = {"team":"red"}
        create Login 111122223333 app/red
          KmsKeyId = later
          SecretString = "ann:pw"
        create Alias 111122223333 alias/app
          TargetKeyId = later
        Role: arn:aws:iam::111122223333:role/app/app-Reader
        Key: ?
        Password: pw (secret)
    "#]],
    );
}

#[test]
fn a_cluster_that_has_it_all_is_left_alone() {
    // The cluster spells the policies and the key id differently from the template, with the same meaning.
    let policy = json!({
        "Version": "2012-10-17",
        "Statement": {
            "Effect": "Allow", "Action": ["kms:*"], "Resource": "*",
            "Principal": {"AWS": ["arn:aws:iam::111122223333:role/app/app-Reader", "111122223333"]},
        }
    });
    let trust = json!({"Statement": [{"Effect": "Allow", "Principal": "*", "Action": "sts:AssumeRole"}]});
    let key: &[(&str, &str)] = &[("Ref", "k-1"), ("Arn", "arn:aws:kms:eu-west-1:111122223333:key/k-1")];
    let cluster = [
        ("Key", json!({"KeySpec": "SYMMETRIC_DEFAULT", "KeyPolicy": policy, "Tags": {"team": "red"}}), key),
        ("Alias", json!({"TargetKeyId": "k-1"}), &[]),
        ("Login", json!({"SecretString": "ann:pw", "KmsKeyId": "k-1"}), &[]),
        ("Reader", json!({"AssumeRolePolicyDocument": trust, "Path": "/app/"}), &[]),
    ];

    check(
        APP,
        &[("Password", "pw")],
        &cluster,
        expect![[r#"
        keep Reader 111122223333 app-Reader
        keep Key 111122223333 alias/lockstep/app/Key
        keep Login 111122223333 app/red
        keep Alias 111122223333 alias/app
        Role: arn:aws:iam::111122223333:role/app/app-Reader
        Key: k-1
        Password: pw (secret)
    "#]],
    );

    // With other parameters, only the members that use them change.
    check(
        APP,
        &[("Password", "new"), ("Team", "blue")],
        &cluster,
        expect![[r#"
        keep Reader 111122223333 app-Reader
        change Key 111122223333 alias/lockstep/app/Key
          Tags +team = {"team":"blue"}
        change Login 111122223333 app/blue
          SecretString = "ann:new"
        keep Alias 111122223333 alias/app
        Role: arn:aws:iam::111122223333:role/app/app-Reader
        Key: k-1
        Password: new (secret)
    "#]],
    );
}

#[test]
fn a_fixed_member_is_not_changed() {
    let key = "Resources:\n  K:\n    Type: AWS::KMS::Key\n    Properties:\n      KeySpec: HMAC_256\n";
    check(
        key,
        &[],
        &[("K", json!({"KeySpec": "SYMMETRIC_DEFAULT"}), &[])],
        expect![[r#"
        line 5: K: KeySpec: this cannot be changed after the resource was created
    "#]],
    );
}

#[test]
fn policies_that_others_attach_stay_and_further_ones_go() {
    let text = r#"
Resources:
  Ann:
    Type: AWS::IAM::User
    Properties:
      UserName: ann
      Groups: [ops]
      ManagedPolicyArns: ['arn:aws:iam::aws:policy/ReadOnlyAccess']
      Policies: [{PolicyName: own, PolicyDocument: {Statement: []}}]
  Own: {Type: AWS::IAM::ManagedPolicy, Properties: {PolicyDocument: {Statement: []}, Users: [!Ref Ann]}}
  Inline: {Type: AWS::IAM::Policy, Properties: {PolicyName: inline, PolicyDocument: {Statement: []}, Users: [ann]}}
  Members: {Type: AWS::IAM::UserToGroupAddition, Properties: {GroupName: dev, Users: [ann, bob]}}
"#;
    // `dev`, `app-Own` and `inline` come from other resources of the template, and stay. Nothing declares `gone`.
    let ann = json!({
        "Groups": {"ops": null, "dev": null, "gone": null},
        "ManagedPolicyArns": {"arn:aws:iam::111122223333:policy/app-Own": null, "arn:aws:iam::aws:policy/Gone": null},
        "Policies": {"own": {"Statement": []}, "inline": {"Statement": []}, "gone": {"Statement": []}},
    });
    let cluster =
        [("Ann", ann, &[] as &[(&str, &str)]), ("Members", json!({"Users": {"ann": null, "eve": null}}), &[])];

    check(
        text,
        &[],
        &cluster,
        expect![[r#"
        change Ann 111122223333 ann
          Groups -gone = {"ops":null}
          ManagedPolicyArns +arn:aws:iam::aws:policy/ReadOnlyAccess -arn:aws:iam::aws:policy/Gone = {"arn:aws:iam::aws:policy/ReadOnlyAccess":null}
          Policies -gone = {"own":{"Statement":[]}}
        create Own 111122223333 app-Own
          PolicyDocument = {"Statement":[]}
          Users +ann = {"ann":null}
        create Inline 111122223333 inline
          PolicyDocument = {"Statement":[]}
          Users +ann = {"ann":null}
        change Members 111122223333 dev
          Users +bob = {"ann":null,"bob":null}
    "#]],
    );
}

#[test]
fn a_secret_access_key_is_used_once() {
    let text = r#"
Resources:
  Access: {Type: AWS::IAM::AccessKey, Properties: {UserName: ann}}
  Stored:
    Type: AWS::SecretsManager::Secret
    Properties: {SecretString: !GetAtt Access.SecretAccessKey}
Outputs:
  Id: {Value: !Ref Access}
  Secret: {Value: !GetAtt Access.SecretAccessKey}
"#;
    let existing_key: &[(&str, &str)] = &[("Ref", "AKIA"), ("SecretAccessKey", "")];
    let new_key: &[(&str, &str)] = &[("Ref", "AKIA"), ("SecretAccessKey", "s")];
    let stored = || ("Stored", json!({"SecretString": "old"}), &[] as &[(&str, &str)]);

    // Before the access key exists, its secret is unknown.
    check(
        text,
        &[],
        &[],
        expect![[r#"
        create Access 111122223333 ann
        create Stored 111122223333 app-Stored
          SecretString = later
        Id: ?
        Secret: ?
    "#]],
    );

    // The run that creates the access key sees its secret, and stores it.
    check(
        text,
        &[],
        &[("Access", json!({}), new_key), stored()],
        expect![[r#"
        keep Access 111122223333 ann
        change Stored 111122223333 app-Stored
          SecretString = "s"
        Id: AKIA
        Secret: s (secret)
    "#]],
    );

    // In later runs the secret is withheld, so the stored value is left alone.
    check(
        text,
        &[],
        &[("Access", json!({}), existing_key), stored()],
        expect![[r#"
        keep Access 111122223333 ann
        keep Stored 111122223333 app-Stored
        Id: AKIA
        Secret: ? (secret)
    "#]],
    );

    // If the stored copy is missing by then, it cannot be created.
    check(
        text,
        &[],
        &[("Access", json!({}), existing_key)],
        expect![[r#"
        keep Access 111122223333 ann
        line 6: Stored: SecretString: the secret access key was shown once. Delete the access key, and the next run makes a new one
    "#]],
    );
}

#[test]
fn metadata_names_accounts() {
    let text = r#"
Parameters: {Other: {Type: String, Default: '444455556666'}}
Resources:
  Own: {Type: AWS::IAM::User}
  Theirs:
    Type: AWS::IAM::User
    Metadata: {Lockstep: {Account: !Ref Other}}
    Properties: {Tags: [{Key: from, Value: !Ref AWS::AccountId}]}
Outputs: {Theirs: {Value: !GetAtt Theirs.Arn}}
"#;
    // A resource's metadata sets its account, also for `AWS::AccountId`.
    check(
        text,
        &[],
        &[],
        expect![[r#"
        create Own 111122223333 app-Own
        create Theirs 444455556666 app-Theirs
          Tags +from = {"from":"444455556666"}
        Theirs: arn:aws:iam::444455556666:user/app-Theirs
    "#]],
    );

    // The template's metadata sets the default account.
    check(
        &format!("Metadata: {{Lockstep: {{Account: '777788889999'}}}}{text}"),
        &[],
        &[],
        expect![[r#"
        create Own 777788889999 app-Own
        create Theirs 444455556666 app-Theirs
          Tags +from = {"from":"444455556666"}
        Theirs: arn:aws:iam::444455556666:user/app-Theirs
    "#]],
    );

    check(
        text,
        &[("Other", "1")],
        &[],
        expect![[r#"
        Theirs: an Account is a text of twelve digits
    "#]],
    );
}

#[test]
fn missing_references_are_named_with_their_line() {
    let text = r#"
Resources:
  A: {Type: AWS::KMS::Key, Properties: {Description: !Ref Nothing}}
  B: {Type: AWS::KMS::Key, Properties: {Description: !GetAtt A.Colour}}
  C: {Type: AWS::KMS::Key, Properties: {Description: '${A}'}}
Outputs: {D: {Value: !Sub '${AWS::Colour} ${!A}'}}
"#;
    check(
        text,
        &[],
        &[],
        expect![[r#"
        line 3: A: Description: there is no parameter or resource Nothing
        line 4: B: Description: A is of AWS::KMS::Key, which has no attribute Colour
        line 6: D: there is no parameter or resource AWS::Colour
    "#]],
    );

    check(
        "Resources: {A: {Type: 'AWS::KMS::Key'}}",
        &[("Team", "red")],
        &[],
        expect![[r#"
        the template has no parameter Team
    "#]],
    );
}
