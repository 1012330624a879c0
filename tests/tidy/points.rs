//! Every crash point in the sources has a step in the chaos tests' plan that reaches it, and the plan has no others.

use std::collections::BTreeSet;
use tests::chaos::{crash, faulty};

/// With fewer crash points than this, the search through the sources is probably broken.
const POINTS_MIN: usize = 40;

#[test]
fn each_crash_point_has_a_unique_name_and_a_step() {
    let points = faulty::points().expect("the sources are readable");
    assert!(points.len() >= POINTS_MIN, "{} crash points", points.len());

    // A name is unique, and starts with its crate, such as `store.append.written`. The parts of `node` count as `node`.
    let mut names = BTreeSet::new();
    for (name, path) in &points {
        let parts: Vec<&str> = name.split('.').collect();
        let is_word =
            |part: &&str| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_lowercase() || byte == b'_');
        assert!(parts.len() >= 2 && parts.iter().all(is_word), "{name} is no dotted name");
        let owner = crate::crate_of(path);
        let prefix = if owner.starts_with("node-") { "node".to_owned() } else { owner.replace('-', "_") };
        assert_eq!(prefix, parts[0], "{name} names another crate than {}", path.display());
        assert!(names.insert(name.as_str()), "{name} is at two places");
    }

    let planned: Vec<&str> = crash::plan().into_iter().map(|(point, _)| point).collect();
    assert!(planned.is_sorted(), "the plan is in the order of names");
    let planned: BTreeSet<&str> = planned.into_iter().collect();
    let missing: Vec<_> = names.symmetric_difference(&planned).collect();
    assert!(missing.is_empty(), "in the sources or in the plan alone: {missing:?}");
    assert!(crash::SMOKE_POINTS.iter().all(|point| planned.contains(point)));
}
