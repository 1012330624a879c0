//! Nothing switches a fault on in `lockstep`, even in the build of the tests. The program of the packages does not contain any:
//! `cargo xtask package` checks that.

use faults::Bug;
use memchr::memmem;
use std::path::Path;
use std::process::Command;
use tests::chaos::faulty;
use tests::{checkout, program};

/// Strings that only the faulty build contains: variables, names of bugs, and the log line before a crash.
fn fault_markers() -> Vec<&'static str> {
    let variables =
        [faulty::CRASH_VARIABLE, faulty::SLOW_VARIABLE, faulty::BUG_VARIABLE, faulty::NEXT_VERSION_VARIABLE];
    let variables = variables.into_iter().chain([faulty::CRASH_MESSAGE]);
    // Search for the bugs' command-line names. The names of the enum's variants can be in any build, through `Debug`.
    variables.chain(Bug::ALL.iter().map(|bug| bug.name())).collect()
}

/// True if the program's binary contains this string.
fn contains(program: &[u8], text: &str) -> bool {
    memmem::find(program, text.as_bytes()).is_some()
}

#[test]
fn only_the_faulty_program_has_switches_for_faults() {
    let read = |path: &Path| std::fs::read(path).expect("the program is readable");
    let product = read(&program());
    let broken = read(&faulty::program().expect("the faulty program is built"));
    for (point, _) in faulty::points().expect("the sources are readable") {
        assert!(contains(&broken, &point), "the faulty program lacks the crash point {point}");
    }
    for marker in fault_markers() {
        assert!(contains(&broken, marker), "the faulty program does not hold {marker}: the search proves nothing");
        assert!(!contains(&product, marker), "the product holds {marker}");
    }
}

#[test]
fn no_crate_turns_injection_on_by_default() {
    // Returns the features that the workspace enables in the crate `faults`.
    let features = |options: &[&str]| {
        let mut tree = Command::new(std::env::var_os("CARGO").expect("cargo runs the tests"));
        tree.args(["tree", "--offline", "--workspace", "--invert=faults", "--depth=0", "--format=[{f}]"]).args(options);
        let output = tree.current_dir(checkout()).output().expect("cargo starts");
        String::from_utf8_lossy(&output.stdout).trim().to_owned()
    };

    assert_eq!(features(&[]), "[]");
    assert_eq!(features(&["--features=lockstep/inject"]), "[inject]");
}

/// The faulty build rejects an unknown bug. The product ignores the variable.
#[test]
fn the_environment_changes_nothing_in_the_product() {
    let version = |program: &Path| {
        let mut command = Command::new(program);
        command.arg("--version").env(faulty::BUG_VARIABLE, "no such bug").env(faulty::CRASH_VARIABLE, "x:y");
        command.output().expect("the program starts")
    };
    assert!(!version(&faulty::program().expect("the faulty program is built")).status.success());
    let of_product = version(&program());
    assert!(of_product.status.success(), "{}", String::from_utf8_lossy(&of_product.stderr));
}
