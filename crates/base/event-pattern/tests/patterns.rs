//! Tests of EventBridge patterns: the examples of AWS's documentation, its error messages, and random documents.

use event_pattern::{Event, Pattern};
use proptest::prelude::*;

// Asserts that the pattern matches every event of `matching`, and none of `others`.
#[track_caller]
fn check(pattern: &str, matching: &[&str], others: &[&str]) {
    let parsed = Pattern::parse(pattern).expect(pattern);
    for event in matching {
        assert!(parsed.matches(&Event::parse(event).expect(event)), "{event} should match {pattern}");
    }
    for event in others {
        assert!(!parsed.matches(&Event::parse(event).expect(event)), "{event} should not match {pattern}");
    }
}

/// <https://docs.aws.amazon.com/eventbridge/latest/userguide/eb-create-pattern-operators.html>
#[test]
fn operators_match_as_documented() {
    // Exact values.
    check(
        r#"{"a": ["x", 1, null, true]}"#,
        &[r#"{"a": "x"}"#, r#"{"a": 1.0}"#, r#"{"a": null}"#, r#"{"a": [2, true]}"#],
        &[r#"{"a": "1"}"#, r#"{"a": false}"#, r#"{"a": "null"}"#, r#"{"a": {"x": "x"}}"#, "{}", r#"{"b": "x"}"#],
    );

    // String operators.
    check(r#"{"a": [{"prefix": "Ab"}]}"#, &[r#"{"a": "Abc"}"#, r#"{"a": "Ab"}"#], &[r#"{"a": "abc"}"#, r#"{"a": 1}"#]);
    check(r#"{"a": [{"suffix": ".png"}]}"#, &[r#"{"a": "x.png"}"#], &[r#"{"a": "x.PNG"}"#]);
    check(r#"{"a": [{"prefix": {"equals-ignore-case": "éAb"}}]}"#, &[r#"{"a": "ÉABc"}"#], &[r#"{"a": "éA"}"#]);
    check(r#"{"a": [{"suffix": {"equals-ignore-case": ".png"}}]}"#, &[r#"{"a": "x.PnG"}"#], &[r#"{"a": "png"}"#]);
    check(r#"{"a": [{"equals-ignore-case": "Alice"}]}"#, &[r#"{"a": "aLICE"}"#], &[r#"{"a": "alicee"}"#]);
    check(r#"{"a": [{"wildcard": "dir/*.png"}]}"#, &[r#"{"a": "dir/x/y.png"}"#], &[r#"{"a": "dir.png"}"#]);

    // Only a leaf value exists. An object or an empty list does not.
    check(
        r#"{"a": [{"exists": true}]}"#,
        &[r#"{"a": null}"#, r#"{"a": [1]}"#],
        &["{}", r#"{"a": []}"#, r#"{"a": {"b": 1}}"#],
    );
    check(
        r#"{"a": {"b": [{"exists": false}]}}"#,
        &["{}", r#"{"a": 1}"#, r#"{"a": {"c": 1}}"#],
        &[r#"{"a": {"b": 1}}"#],
    );
    check(r#"{"a": {"b": [{"exists": false}]}}"#, &[r#"{"a": [{"c": 1}]}"#], &[r#"{"a": [{"c": 1}, {"b": 1}]}"#]);
    check(r#"{"a": ["x", {"exists": false}]}"#, &["{}", r#"{"a": "x"}"#], &[r#"{"a": "y"}"#]);

    // IP addresses.
    check(
        r#"{"a": [{"cidr": "10.0.0.0/24"}]}"#,
        &[r#"{"a": "10.0.0.255"}"#],
        &[r#"{"a": "10.0.1.0"}"#, r#"{"a": "x"}"#],
    );
    check(r#"{"a": [{"cidr": "2001:db8::/32"}]}"#, &[r#"{"a": "2001:db8::1"}"#], &[r#"{"a": "2001:db9::1"}"#]);
    check(r#"{"a": ["0:0:0:0:0:0:0:1"]}"#, &[r#"{"a": "::1"}"#], &[r#"{"a": "::2"}"#]);
}

#[test]
fn an_event_with_too_many_comparisons_does_not_match() {
    let numbers: Vec<String> = (0..1_000).map(|number| number.to_string()).collect();
    let pattern = format!(r#"{{"a": [{}], "b": [1]}}"#, numbers.join(","));
    let event = |others: usize| format!(r#"{{"a": [{}999], "b": 1}}"#, "-1,".repeat(others));
    // Only the last value matches. Each one before it costs 1,000 comparisons, and the limit is a million steps.
    check(&pattern, &[&event(900)], &[&event(1_100)]);
}

#[test]
fn each_kind_of_work_has_a_limit() {
    let list = |entry: &str, count: usize| vec![entry; count].join(",");
    let names: Vec<String> = (0..200).map(|name| format!(r#""{name}": [{{"exists": false}}]"#)).collect();
    let texts = |letter: &str, length: usize| list(&format!("{:?}", letter.repeat(length)), 1_000);
    for (tests, values) in [
        // Alternatives, and fields that may be absent, for each object.
        (format!(r#"{{"$or": [{}]}}"#, list(r#"{"b": [1]}"#, 300)), list("{}", 50_000)),
        (format!("{{{}}}", names.join(",")), list("{}", 50_000)),
        // A wildcard with many pieces.
        (format!(r#"[{{"wildcard": "{}b"}}]"#, "*a".repeat(1_500)), texts("a", 1_500)),
        // Many wildcards, a long prefix without case, and many IP addresses.
        (format!(r#"[{{"anything-but": {{"wildcard": [{}]}}}}]"#, list(r#""*a""#, 500)), texts("a", 1)),
        (format!(r#"[{{"prefix": {{"equals-ignore-case": "{}b"}}}}]"#, "a".repeat(2_000)), texts("A", 2_000)),
        (format!("[{}]", list(r#""::1""#, 500)), texts("a", 1)),
    ] {
        let event = Event::parse(&format!(r#"{{"a": [{values}]}}"#)).expect("an event");
        let pattern = Pattern::parse(&format!(r#"{{"a": {tests}}}"#)).expect("a pattern");
        // Matching gives up when it has used all of `STEPS_MAX`.
        assert_eq!(pattern.matches_in_steps(&event), (false, 1_000_000), "{}", &tests[..40]);
    }
}

#[test]
fn a_pattern_with_many_names_is_read_in_linear_time() {
    let names: Vec<String> = (0..200_000).map(|name| format!(r#""{name}": [1]"#)).collect();
    let begun = std::time::Instant::now();
    Pattern::parse(&format!("{{{}}}", names.join(","))).expect("a pattern");
    assert!(begun.elapsed().as_secs() < 20, "{:?}", begun.elapsed());
}

#[test]
fn numbers_are_compared_with_six_places() {
    check(
        r#"{"a": [{"numeric": [">", 0, "<=", 5]}]}"#,
        &[r#"{"a": 0.000001}"#, r#"{"a": 5e0}"#],
        &[r#"{"a": 0}"#, r#"{"a": 5.000001}"#, r#"{"a": "3"}"#],
    );
    check(r#"{"a": [{"numeric": ["=", 3.018e2]}]}"#, &[r#"{"a": 301.8}"#], &[r#"{"a": 301.81}"#]);
    check(r#"{"a": [{"numeric": [">=", -10]}]}"#, &[r#"{"a": -10}"#], &[r#"{"a": -10.1}"#]);
    // The number of an account is too large to be compared, and still equal to itself.
    check(r#"{"a": [123456789012]}"#, &[r#"{"a": 123456789012}"#], &[r#"{"a": 123456789013}"#]);
}

#[test]
fn anything_but_excludes_values_texts_and_expressions() {
    check(r#"{"a": [{"anything-but": "x"}]}"#, &[r#"{"a": "y"}"#, r#"{"a": 1}"#], &[r#"{"a": "x"}"#, "{}"]);
    check(r#"{"a": [{"anything-but": [1, 2]}]}"#, &[r#"{"a": 3}"#], &[r#"{"a": 2.0}"#]);
    check(r#"{"a": [{"anything-but": {"prefix": "x"}}]}"#, &[r#"{"a": "y"}"#], &[r#"{"a": "xy"}"#]);
    check(
        r#"{"a": [{"anything-but": {"suffix": ["x", "y"]}}]}"#,
        &[r#"{"a": "z"}"#],
        &[r#"{"a": "ax"}"#, r#"{"a": "ay"}"#],
    );
    check(r#"{"a": [{"anything-but": {"equals-ignore-case": ["x"]}}]}"#, &[r#"{"a": "xx"}"#], &[r#"{"a": "X"}"#]);
    check(r#"{"a": [{"anything-but": {"wildcard": "*/bin/*"}}]}"#, &[r#"{"a": "/bin"}"#], &[r#"{"a": "/bin/a"}"#]);
}

#[test]
fn fields_combine_with_and_or_and_lists() {
    check(r#"{"a": [1], "b": {"c": [2]}}"#, &[r#"{"a": 1, "b": {"c": 2}}"#], &[r#"{"a": 1}"#, r#"{"b": {"c": 2}}"#]);
    check(
        r#"{"s": [1], "$or": [{"a": [1]}, {"b": [2], "c": [3]}]}"#,
        &[r#"{"s": 1, "a": 1}"#, r#"{"s": 1, "b": 2, "c": 3}"#],
        &[r#"{"s": 1, "b": 2}"#, r#"{"a": 1}"#],
    );

    // A dotted name is the same as nested objects.
    check(r#"{"a.b": [1]}"#, &[r#"{"a": {"b": 1}}"#, r#"{"a.b": 1}"#], &[r#"{"a": 1}"#]);

    // If a pattern repeats a field, only its last list of tests counts. Repeated objects are merged.
    check(
        r#"{"s": [1], "a": {"b": [1], "c": [2]}, "s": [2], "a": {"b": [3]}, "a.d": [4]}"#,
        &[r#"{"s": 2, "a": {"b": 3, "c": 2, "d": 4}}"#],
        &[r#"{"s": 1, "a": {"b": 3, "c": 2, "d": 4}}"#, r#"{"s": 2, "a": {"b": 3, "d": 4}}"#],
    );

    // Both conditions hold for one object of a list.
    check(
        r#"{"a": {"b": [1], "c": [2]}}"#,
        &[r#"{"a": [{"b": 3}, {"b": 1, "c": [2]}]}"#, r#"{"a": [[{"b": 1, "c": 2}]]}"#],
        &[r#"{"a": [{"b": 1, "c": 3}, {"b": 3, "c": 2}]}"#],
    );
    check(
        r#"{"a": {"$or": [{"b": [1]}, {"b": [2]}], "$or": [{"c": [1]}, {"c": [2]}]}}"#,
        &[r#"{"a": {"b": 1, "c": 2}}"#, r#"{"a": [{"b": 3}, {"b": 1, "c": 2}]}"#],
        &[r#"{"a": [{"b": 1}, {"c": 2}]}"#],
    );
}

#[test]
fn names_can_have_thousands_of_dots() {
    for dots in [2, 98, 99, 100, 100_000] {
        let document = |value: &str| format!(r#"{{"x": {{"{}": {value}}}}}"#, ".a".repeat(dots));
        check(&document("[1]"), &[&document("1"), &document("[{}, 1]")], &[&document("2"), "{}"]);
    }
}

#[test]
fn a_pattern_tells_the_texts_of_a_field() {
    // `*` stands for a test other than equality. `None` means that the pattern does not restrict `a.b`.
    for (pattern, expected) in [
        (r#"{"a": {"b": ["x", "::1"]}}"#, Some(vec!["x", "::1"])),
        (r#"{"a.b": ["x", {"prefix": "y"}, {"exists": false}]}"#, Some(vec!["x", "*", "*"])),
        (r#"{"$or": [{"a.b": ["x"]}, {"c": [1], "a.b": ["y"]}]}"#, Some(vec!["x", "y"])),
        (r#"{"$or": [{"a.b": ["x"]}, {"c": [1]}]}"#, None),
        (r#"{"a": {"c": ["x"]}, "b": ["x"]}"#, None),
    ] {
        let texts = Pattern::parse(pattern).expect(pattern).texts("a.b");
        assert_eq!(texts, expected.map(|texts| texts.into_iter().map(str::to_owned).collect()), "{pattern}");
    }
}

/// Responses of PutTargets: <https://github.com/aws/aws-cli/issues/6711>,
/// <https://github.com/ansible-collections/community.aws/issues/201>.
#[test]
fn error_positions_in_other_documents_match_aws() {
    for document in ["{}", "[1, {\"a\": \"b\"}]", "\"a\"", " 1 "] {
        assert_eq!(event_pattern::check_json(document), Ok(()), "{document}");
    }
    for (document, column) in [("env:dev", 4), ("{'db_name'}", 3)] {
        let error = event_pattern::check_json(document).expect_err(document);
        assert_eq!(error.place(), format!("[Source: (String)\"{document}\"; line: 1, column: {column}]"));
    }
}

#[test]
fn error_reasons_match_aws() {
    for (pattern, reason) in [
        ("[]", "Filter is not an object"),
        (r#"{"source": ["aws.health"], "detail": {}}"#, "Empty objects are not allowed"),
        (r#"{"a": "x"}"#, "\"a\" must be an object or an array"),
        (r#"{"a": []}"#, "Empty arrays are not allowed"),
        (r#"{"a": [[1]]}"#, "Match value must be String, number, true, false, or null"),
        (r#"{"a": [{}]}"#, "Match expression name not found"),
        (r#"{"a": [{"startswith": "z"}]}"#, "Unrecognized match type startswith"),
        (r#"{"a": [{"prefix": "z", "suffix": "z"}]}"#, "Only one key allowed in match expression"),
        (r#"{"a": [{"prefix": 5}]}"#, "prefix match pattern must be a string"),
        (r#"{"a": [{"suffix": ["x"]}]}"#, "suffix match pattern must be a string"),
        (r#"{"a": [{"cidr": 5}]}"#, "prefix match pattern must be a string"),
        (r#"{"a": [{"exists": "true"}]}"#, "exists match pattern must be either true or false."),
        (r#"{"a": [{"numeric": ["!=", 1]}]}"#, "Unrecognized numeric range operator: !="),
        (r#"{"a": [{"numeric": [">", "1"]}]}"#, "Value of > must be numeric"),
        (r#"{"a": [{"numeric": 5}]}"#, "Value of numeric must be an array."),
        (r#"{"a": [{"numeric": [">", 1, ">", 2]}]}"#, "Bad numeric range operator: >"),
        (r#"{"a": [{"numeric": ["=", 1, 2]}]}"#, "Too many elements in numeric expression"),
        (r#"{"a": [{"numeric": ["=", 6e9]}]}"#, "Value must be between -5.0E9 and 5.0E9, inclusive"),
        (r#"{"a": [{"wildcard": "z**z"}]}"#, "Consecutive wildcard characters at pos 2"),
        (
            r#"{"a": [{"anything-but": ["x", 1]}]}"#,
            "Inside anything but list, either all values are number or string, mixed type is not supported",
        ),
        (r#"{"a": [{"anything-but": {"prefix": 5}}]}"#, "prefix/suffix match pattern must be a string"),
        (r#"{"a": [{"anything-but": {"exists": true}}]}"#, "Unsupported anything-but pattern: exists"),
        (r#"{"$or": [{"a": [1]}]}"#, "There must have at least 2 Objects in $or relationship."),
        (
            r#"{"$or": [{"prefix": [1]}, {"a": [1]}]}"#,
            "prefix is Ruler reserved fieldName which cannot be used inside $or.",
        ),
    ] {
        let error = Pattern::parse(pattern).expect_err(pattern).to_string();
        assert_eq!(error.split("\n at [Source: (String)\"").next(), Some(reason), "{pattern}");
        assert!(error.contains(&format!("(String)\"{pattern}\"; line: 1, column: ")), "{error}");
    }

    // CIDR errors have no position.
    assert_eq!(
        Pattern::parse(r#"{"a": [{"cidr": "1.1.1.1/32"}]}"#).expect_err("no block").to_string(),
        "IPv4 mask bits must be < 32"
    );
}

/// Columns that AWS's responses had.
#[test]
fn error_positions_match_aws() {
    for (pattern, column) in [
        (r#"{"source": ["aws.health"], "detail": {}}"#, 40),
        (r#"{     "slug": "some-pipeline"}"#, 16),
        (r#"{"detail": {"ip": [{"cidr": 5}]}, "source": ["a"]}"#, 30),
    ] {
        let error = Pattern::parse(pattern).expect_err(pattern).to_string();
        assert!(error.ends_with(&format!("; line: 1, column: {column}]")), "{error}");
    }
}

proptest! {
    #[test]
    fn no_text_makes_the_parsers_panic(text in r#"[\[\]{}:," a1.*$\\-]{0,40}"#) {
        let _ = Event::parse(&text);
        let _ = Pattern::parse(&text);
    }

    /// A pattern made of an event matches it, and excluding one of its values does not.
    #[test]
    fn an_event_matches_its_own_values(values in prop::collection::vec(("[a-d]", "[a-z*\\\\\"é]{0,5}"), 1..5)) {
        let quoted = |text: &str| format!("\"{}\"", text.replace('\\', "\\\\").replace('"', "\\\""));
        let document = |value: &dyn Fn(&str) -> String| {
            let members = values.iter().enumerate().map(|(at, (name, text))| format!("\"{name}{at}\": {}", value(text)));
            format!("{{{}}}", members.collect::<Vec<_>>().join(", "))
        };

        let event = Event::parse(&document(&|text| quoted(text))).unwrap();
        let matches = |value: &dyn Fn(&str) -> String| Pattern::parse(&document(value)).unwrap().matches(&event);
        let escaped = |text: &str| quoted(&text.replace('\\', "\\\\").replace('*', "\\*"));
        let is_matched = [
            matches(&|text| format!("[{}]", quoted(text))),
            matches(&|text| format!("[{{\"prefix\": {}}}]", quoted(text))),
            matches(&|text| format!("[{{\"suffix\": {}}}]", quoted(text))),
            matches(&|text| format!("[{{\"wildcard\": {}}}]", escaped(text))),
            matches(&|text| format!("[{{\"anything-but\": {}}}]", quoted(text))),
        ];
        prop_assert_eq!(is_matched, [true, true, true, true, false]);
    }
}
