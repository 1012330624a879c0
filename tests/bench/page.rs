//! The measured sections of docs/benchmarks.md. A section begins with its method, which is kept, and ends with its figures.

use anyhow::{Context as _, Result};
use std::path::Path;

/// Begins the figures of a section. They reach to the next heading.
const FIGURES: &str = "\nMeasured with ";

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
    Section { name: "peers", heading: "Throughput", parts: &["peers"] },
    Section {
        name: "operations",
        heading: "Other operations",
        parts: &["encrypt-1", "encrypt-3", "credentials", "sign", "issue", "create-key", "sealed"],
    },
    Section { name: "replicas", heading: "Read replicas", parts: &["replicas"] },
    Section { name: "failures", heading: "Failover", parts: &["failover", "transfer", "follower-down"] },
    Section { name: "lifecycle", heading: "Cluster lifecycle", parts: &["lifecycle"] },
    Section { name: "scale", heading: "Memory and scale", parts: &["idle", "start", "regions", "size", "restore"] },
    Section { name: "million", heading: "A million parameters", parts: &["million"] },
    Section { name: "many-entries", heading: "Listings", parts: &["many-entries"] },
    Section { name: "commands", heading: "Commands on a large account", parts: &["compare", "who"] },
    Section { name: "instructions", heading: "Instructions per call", parts: &["instructions"] },
    Section { name: "decisions", heading: "Policy evaluation", parts: &["decisions"] },
];

impl Section {
    /// Replaces the figures of this section, and says which build and machine they are from.
    pub(crate) fn write(&self, path: &Path, is_dist: bool, figures: &str) -> Result<()> {
        let (build, flag) = if is_dist { ("packaged", "--dist") } else { ("release", "--write") };
        let origin = format!("the {build} build on {}: `cargo xtask bench {flag} --only {}`.", machine()?, self.name);
        let page = std::fs::read_to_string(path).with_context(|| format!("failed to read {}", path.display()))?;
        Ok(std::fs::write(path, self.replace(&page, &format!("{origin}\n{figures}"))?)?)
    }

    fn replace(&self, page: &str, figures: &str) -> Result<String> {
        let heading = format!("# {}\n", self.heading);
        let start = page.find(&heading).with_context(|| format!("the page lacks {heading:?}"))?;
        let end = page[start..].find("\n#").map_or(page.len(), |offset| start + offset);
        let method_end = page[start..end].find(FIGURES).map_or(end, |offset| start + offset);
        Ok([&page[..method_end], FIGURES, figures, &page[end..]].concat())
    }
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
    fn the_benchmark_page_has_each_section_once() -> Result<()> {
        let page = std::fs::read_to_string(::tests::checkout().join("docs/benchmarks.md"))?;
        for Section { heading, .. } in SECTIONS {
            assert_eq!(page.matches(&format!("# {heading}\n")).count(), 1, "{heading}");
        }
        Ok(())
    }
}
