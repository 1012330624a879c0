//! The measured sections of docs/benchmarks.md. A section begins with its method, which is kept, and ends with its figures.

use crate::origin::{Origin, Version};
use anyhow::{Context as _, Result};
use std::collections::BTreeMap;
use std::path::Path;

/// Begins the figures of a section. They reach to the next heading.
const FIGURES: &str = "\nMeasured with ";
/// Begins the list of the sections that are older than the latest release. It reaches to the next heading.
const AGES: &str = "\nThe latest release is ";

/// A section, and the parts of the benchmark that fill it.
pub(crate) struct Section {
    /// Its name for `--only`.
    pub(crate) name: &'static str,
    heading: &'static str,
    pub(crate) parts: &'static [&'static str],
}

pub(crate) const SECTIONS: &[Section] = &[
    Section { name: "headline", heading: "Headline figures", parts: &["headline"] },
    Section { name: "shapes", heading: "Load shapes", parts: &["latency", "accounts"] },
    Section { name: "zones", heading: "Across zones", parts: &["zones"] },
    Section { name: "flood", heading: "Flood by one account", parts: &["flood"] },
    Section {
        name: "streams",
        heading: "Streams",
        parts: &[
            "watch-parameters",
            "watch-secrets",
            "watch-etcd",
            "resume-parameters",
            "resume-secrets",
            "resume-haproxy-paced",
            "resume-haproxy",
            "resume-etcd",
        ],
    },
    Section { name: "import", heading: "Atomic import", parts: &["import"] },
    Section { name: "peers", heading: "Throughput", parts: &["peers"] },
    Section {
        name: "operations",
        heading: "Other operations",
        parts: &["encrypt-1", "encrypt-3", "credentials", "sign", "issue", "create-key", "sealed"],
    },
    Section { name: "replicas", heading: "Read replicas", parts: &["replicas"] },
    Section { name: "floor", heading: "The floor of a write", parts: &["floor"] },
    Section { name: "failures", heading: "Failover", parts: &["failover", "transfer", "follower-down"] },
    Section { name: "lifecycle", heading: "Cluster lifecycle", parts: &["lifecycle"] },
    Section { name: "scale", heading: "Memory and scale", parts: &["idle", "start", "regions", "size", "restore"] },
    Section { name: "million", heading: "A million parameters", parts: &["million"] },
    Section { name: "many-entries", heading: "Listings", parts: &["many-entries"] },
    Section { name: "commands", heading: "Commands on a large account", parts: &["compare", "who"] },
    Section { name: "application", heading: "The page of an application", parts: &["application"] },
    Section { name: "instructions", heading: "Instructions per call", parts: &["instructions"] },
    Section { name: "decisions", heading: "Policy evaluation", parts: &["decisions"] },
];

impl Section {
    /// Replaces the figures of this section, and says which build, commit and machine they are from.
    pub(crate) fn write(&self, path: &Path, origin: &Origin, is_dist: bool, figures: &str) -> Result<()> {
        let (build, flag) = if is_dist { ("packaged", "--dist") } else { ("release", "--write") };
        let command = format!("cargo xtask bench {flag} --only {}", self.name);
        let figures = format!("the {build} build of {origin} on {}: `{command}`.\n{figures}", machine()?);

        let page = std::fs::read_to_string(path).with_context(|| format!("failed to read {}", path.display()))?;
        let page = with_ages(&self.replace(&page, &figures)?, Version::latest_release()?)?;
        Ok(std::fs::write(path, page)?)
    }

    fn replace(&self, page: &str, figures: &str) -> Result<String> {
        let heading = format!("# {}\n", self.heading);
        let start = page.find(&heading).with_context(|| format!("the page lacks {heading:?}"))?;
        let end = page[start..].find("\n#").map_or(page.len(), |offset| start + offset);
        let method_end = page[start..end].find(FIGURES).map_or(end, |offset| start + offset);
        Ok([&page[..method_end], FIGURES, figures, &page[end..]].concat())
    }
}

/// Rewrites the page's list of the sections that were measured before the release `latest`.
fn with_ages(page: &str, latest: Version) -> Result<String> {
    let mut older: BTreeMap<Version, Vec<&str>> = BTreeMap::new();
    for section in page.split("\n#") {
        let Some((method, figures)) = section.split_once(FIGURES) else { continue };
        let heading = method.lines().next().unwrap_or_default().trim_start_matches(['#', ' ']);
        let version = measured_version(figures).with_context(|| format!("{heading:?} names no version"))?;
        if version < latest {
            older.entry(version).or_default().push(heading);
        }
    }

    let mut list = format!("{AGES}{latest}. ");
    if older.is_empty() {
        list += "No section is older.\n";
    } else {
        list += "The figures of these sections are older, and may no longer hold:\n\n";
        list += "| version | sections |\n| --- | --- |\n";
    }
    for (version, headings) in older {
        list += &format!("| {version} | {} |\n", headings.join(", "));
    }

    let start = page.find(AGES).with_context(|| format!("the page lacks {AGES:?}"))?;
    let end = page[start..].find("\n#").map_or(page.len(), |offset| start + offset);
    Ok([&page[..start], &list, &page[end..]].concat())
}

/// Reads the version from the first line of a section's figures.
fn measured_version(figures: &str) -> Option<Version> {
    let (_, origin) = figures.lines().next()?.split_once(" build of ")?;
    Version::parse(origin.split_once(" (")?.0)
}

/// Describes this machine's processor.
fn machine() -> Result<String> {
    let processors = std::fs::read_to_string("/proc/cpuinfo")?;
    let model = processors.lines().find_map(|line| line.strip_prefix("model name")?.split_once(": "));
    let cores = std::thread::available_parallelism()?;
    Ok(format!("{cores} cores of {}", model.map_or(std::env::consts::ARCH, |(_, model)| model)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_section_replaces_only_its_own_figures() -> Result<()> {
        for section in SECTIONS {
            let page =
                |figures: &str| format!("## {}\n\nMethod.\n{figures}\n### Next\n\nMeasured with x.\n", section.heading);
            for previous in ["", "\nMeasured with a.\n\n- 1\n"] {
                assert_eq!(section.replace(&page(previous), "b.\n\n- 2\n")?, page("\nMeasured with b.\n\n- 2\n"));
            }
        }
        Ok(())
    }

    #[test]
    fn only_sections_from_before_the_latest_release_are_listed() -> Result<()> {
        let versions = [("A", "0.9.0"), ("B", "0.10.0-dev"), ("C", "0.10.0"), ("D", "0.11.0-dev"), ("E", "0.9.0")];
        let sections = versions
            .map(|(heading, version)| format!("\n### {heading}\n{FIGURES}a build of {version} (commit 1234abcd).\n"))
            .concat();
        let page = |list: &str| format!("## Age\n{AGES}{list}{sections}");
        let listed = |latest| with_ages(&page("stale\n"), Version::parse(latest).context("a version")?);

        let table = "0.10.0. The figures of these sections are older, and may no longer hold:\n\n\
                     | version | sections |\n| --- | --- |\n| 0.9.0 | A, E |\n| 0.10.0-dev | B |\n";
        assert_eq!(listed("0.10.0")?, page(table));
        assert_eq!(listed("0.9.0")?, page("0.9.0. No section is older.\n"));
        Ok(())
    }

    #[test]
    fn figures_without_a_version_are_an_error() -> Result<()> {
        let page = format!("## Age\n{AGES}x\n\n## Failover\n{FIGURES}the packaged build on 2 cores.\n");
        let error = with_ages(&page, Version::latest_release()?).expect_err("no version");
        assert_eq!(error.to_string(), "\"Failover\" names no version");
        Ok(())
    }

    #[test]
    fn a_written_section_has_its_commit_and_is_no_longer_listed_as_older() -> Result<()> {
        let directory = tempfile::tempdir()?;
        let path = directory.path().join("benchmarks.md");
        std::fs::copy(::tests::checkout().join("docs/benchmarks.md"), &path)?;
        let section = SECTIONS.iter().find(|section| section.name == "failures").context("a section")?;

        // The list names the section once more.
        for (version, mentions) in [("0.1.0", 2), ("99.0.0-dev", 1)] {
            let origin = Origin::parse(&format!("lockstep {version} (commit 1234abcd)\n"), None)?;
            section.write(&path, &origin, true, "\n- 1 s\n")?;

            let page = std::fs::read_to_string(&path)?;
            assert!(
                page.contains(&format!("{FIGURES}the packaged build of {version} (commit 1234abcd) on ")),
                "{page}"
            );
            assert_eq!(page.matches(section.heading).count(), mentions, "{page}");
        }
        Ok(())
    }

    /// A release makes more sections older. `UPDATE_EXPECT=1` then rewrites the list.
    #[test]
    fn the_benchmark_page_lists_its_older_sections() -> Result<()> {
        let path = ::tests::checkout().join("docs/benchmarks.md");
        let expected = with_ages(&std::fs::read_to_string(&path)?, Version::latest_release()?)?;
        if std::env::var_os("UPDATE_EXPECT").is_some() {
            std::fs::write(&path, &expected)?;
        }
        assert!(
            std::fs::read_to_string(&path)? == expected,
            "the list is outdated: run this test with UPDATE_EXPECT=1"
        );
        Ok(())
    }

    #[test]
    fn the_benchmark_page_has_each_section_once() -> Result<()> {
        let page = std::fs::read_to_string(::tests::checkout().join("docs/benchmarks.md"))?;
        for Section { heading, .. } in SECTIONS {
            assert_eq!(page.matches(&format!("# {heading}\n")).count(), 1, "{heading}");
        }
        Ok(())
    }
}
