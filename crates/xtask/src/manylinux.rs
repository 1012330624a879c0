//! The wheel's platform tag, which says on which systems the program loads. auditwheel judges it (decision 185).

use crate::environment::{from_pypi, note, run};
use crate::output::output_of;
use crate::package::WHEEL;
use crate::platform::Platform;
use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use std::path::Path;
use std::process::{Command, Stdio};

/// Releases load with glibc 2.34, which RHEL 9 and Amazon Linux 2023 have. deploy/debian/Cargo.toml has the same version.
const OLDEST_GLIBC_MINOR: u32 = 34;
/// PyPI's auditwheel and its dependencies.
const AUDITWHEEL: [&str; 3] = ["auditwheel==6.8.2", "packaging==26.4", "pyelftools==0.33"];

/// Returns the tag that releases promise.
pub fn promised_tag(platform: Platform) -> String {
    format!("manylinux_2_{OLDEST_GLIBC_MINOR}_{}", platform.processor())
}

/// Checks a wheel that has the promised tag. If its program needs newer libraries, it gets the tag that auditwheel found.
pub fn audit(wheel: &Path) -> Result<()> {
    let report = report(wheel)?;
    let tag = report["overall_tag"].as_str().context("auditwheel reports no tag")?;
    if keeps_promise(tag) {
        return Ok(());
    }

    let symbols = &report["versioned_symbols"];
    note(&format!(
        "warning: the program does not load on all systems with glibc 2.{OLDEST_GLIBC_MINOR}: it needs {symbols}"
    ));
    let mut retag = Command::new("python3");
    retag.args(["-m", "wheel", "tags", "--remove", "--platform-tag", tag]).arg(wheel);
    run(retag.env("PYTHONPATH", from_pypi(WHEEL)?))
}

/// Fails if a program needs a newer glibc than releases promise. This is for programs that are in no wheel.
pub fn check_glibc(platform: Platform, program: &Path) -> Result<()> {
    let headers = output_of(Command::new(platform.tool("objdump")).arg("--private-headers").arg(program))?;
    let minor = newest_glibc_minor(&headers).context("objdump lists no version of glibc")?;
    ensure!(minor <= OLDEST_GLIBC_MINOR, "{} needs glibc 2.{minor}: build on Debian 12", program.display());
    Ok(())
}

fn newest_glibc_minor(headers: &str) -> Option<u32> {
    let versions = headers.split_whitespace().filter_map(|word| word.strip_prefix("GLIBC_2."));
    versions.filter_map(|version| version.split('.').next()?.parse().ok()).max()
}

fn report(wheel: &Path) -> Result<Value> {
    let packages = AUDITWHEEL.into_iter().map(from_pypi).collect::<Result<Vec<_>>>()?;
    let mut auditwheel = Command::new("python3");
    auditwheel.args(["-m", "auditwheel", "show", "--json"]).arg(wheel);
    auditwheel.env("PYTHONPATH", std::env::join_paths(packages)?).stderr(Stdio::inherit());

    let output = auditwheel.output().context("cannot start python3")?;
    ensure!(output.status.success(), "auditwheel failed: {}", String::from_utf8_lossy(&output.stdout));
    Ok(serde_json::from_slice(&output.stdout)?)
}

fn keeps_promise(tag: &str) -> bool {
    let minor = tag.strip_prefix("manylinux_2_").and_then(|rest| rest.split('_').next()?.parse::<u32>().ok());
    minor.is_some_and(|minor| minor <= OLDEST_GLIBC_MINOR)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_of_glibc_are_compared_as_numbers() {
        assert_eq!(newest_glibc_minor("02 GLIBC_2.2.5\n 03 GLIBC_2.36\n 04 GLIBC_2.9\n 05 GCC_4.2.0"), Some(36));
        assert_eq!(newest_glibc_minor("02 GLIBC_2.3.4"), Some(3));
        assert_eq!(newest_glibc_minor("02 GLIBCXX_3.4.30"), None);
    }

    #[test]
    fn only_tags_up_to_the_oldest_glibc_keep_the_promise() {
        for (tag, expected) in [
            ("manylinux_2_5_x86_64", true),
            ("manylinux_2_34_aarch64", true),
            ("manylinux_2_35_x86_64", false),
            ("linux_x86_64", false),
        ] {
            assert_eq!(keeps_promise(tag), expected, "{tag}");
        }
    }
}
