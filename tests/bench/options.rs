//! The benchmark's command line.

use crate::page::{SECTIONS, Section};
use anyhow::{Context as _, Result, bail, ensure};

/// Parts without a section, which run only by name. `mix` is a load for profiling, `baseline` needs a second program, and
/// `endurance` takes more than an hour.
pub(crate) const ON_REQUEST: [&str; 4] = ["mix", "baseline", "baseline-size", "endurance"];

#[derive(Default)]
pub(crate) struct Options<'a> {
    /// The measured program is that of the packages.
    pub(crate) dist: bool,
    pub(crate) quick: bool,
    write: bool,
    /// Names of sections and parts. Empty selects all sections.
    only: Vec<&'a str>,
}

impl<'a> Options<'a> {
    pub(crate) fn parse(words: &[&'a str]) -> Result<Self> {
        let mut options = Self::default();
        let mut words = words.iter().copied();
        while let Some(word) = words.next() {
            match word {
                "--dist" => options.dist = true,
                "--quick" => options.quick = true,
                "--write" => options.write = true,
                "--only" => options.only.extend(words.next().with_context(usage)?.split(',')),
                _ => bail!("unknown option {word}\n{}", usage()),
            }
        }

        ensure!(!(options.write && options.quick), "--write needs full rounds: leave out --quick");
        for name in &options.only {
            let is_section = SECTIONS.iter().any(|section| section.name == *name);
            let is_part = ON_REQUEST.contains(name) || SECTIONS.iter().any(|section| section.parts.contains(name));
            ensure!(is_section || is_part, "unknown section or part {name}\n{}", usage());
            ensure!(is_section || !options.write, "--write needs a whole section, and {name} is a part\n{}", usage());
        }
        Ok(options)
    }

    pub(crate) fn names(&self, name: &str) -> bool {
        self.only.contains(&name)
    }

    /// Returns true if all parts of the section are to run.
    pub(crate) fn selects(&self, section: &Section) -> bool {
        self.only.is_empty() || self.names(section.name)
    }

    pub(crate) fn writes(&self, section: &Section) -> bool {
        self.selects(section) && !self.quick && (self.write || self.dist)
    }
}

pub(crate) fn usage() -> String {
    let describe = |section: &Section| match section.parts {
        [_] => section.name.to_owned(),
        parts => format!("{} ({})", section.name, parts.join(" ")),
    };
    format!(
        "bench --report FILE [--dist] [--write] [--quick] [--only NAME,...]\n\
         sections (and their parts): {}\nother parts: {}",
        SECTIONS.iter().map(describe).collect::<Vec<_>>().join(", "),
        ON_REQUEST.join(", ")
    )
}
