//! The third-party notices that ship with the program: the licence files of all that it links, verbatim (decision 186).
//! Which licences are acceptable is up to cargo-deny.

use crate::dependencies::{self, Crate, LIBSTDCXX_LICENCE};
use crate::output::output_of;
use crate::platform::Platform;
use anyhow::{Context as _, Result, ensure};
use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::fs;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::Command;

/// The file's name in every package.
pub const FILE: &str = "THIRD-PARTY-NOTICES.txt";

const INTRODUCTION: &str = "Lockstep contains the software below. The client-only program contains a part of it.\n\
                            Each licence text follows the components that it applies to.\n";
/// How the names of licence files begin, in upper case.
const PREFIXES: [&str; 6] = ["LICENSE", "LICENCE", "UNLICENSE", "COPYING", "COPYRIGHT", "NOTICE"];

/// `cargo xtask notices`: prints the notices for this machine's platform.
pub fn print() -> Result<()> {
    Ok(std::io::stdout().write_all(text(Platform::HOST)?.as_bytes())?)
}

/// Returns the notices for a platform's program.
pub fn text(platform: Platform) -> Result<String> {
    let sysroot = output_of(Command::new("rustc").args(["--print", "sysroot"]))?;
    let rust_docs = Path::new(sysroot.trim()).join("share/doc/rust");
    let standard_texts = rust_docs.join("licenses");
    ensure!(standard_texts.is_dir(), "the notices need the licence texts of a Rust toolchain from rustup");

    // Hundreds of crates have the same text.
    let mut components_by_text: BTreeMap<String, Vec<String>> = BTreeMap::new();
    let mut add = |component: &str, text: &str| {
        components_by_text.entry(text.to_owned()).or_default().push(component.to_owned());
    };

    for dependency in dependencies::linked(platform)?.iter().filter(|dependency| dependency.is_third_party) {
        for text in licence_texts(dependency, &standard_texts)? {
            add(&heading(dependency), &text);
        }
    }

    let standard_library = strip_markup(&read(&rust_docs.join("COPYRIGHT-library.html"))?);
    add("The Rust standard library (MIT OR Apache-2.0)", &standard_library);

    let libstdcxx = format!("libstdc++ ({LIBSTDCXX_LICENCE}), Copyright Free Software Foundation, Inc.");
    let exception = read(&standard_texts.join("GCC-exception-3.1.txt"))?;
    add(&libstdcxx, &format!("{exception}\n{}", read(&standard_texts.join("GPL-3.0-or-later.txt"))?));

    let mut sections: Vec<_> = components_by_text.into_iter().map(|(text, components)| (components, text)).collect();
    sections.sort();

    let rule = "=".repeat(80);
    let mut notices = INTRODUCTION.to_owned();
    for (mut components, text) in sections {
        components.dedup();
        writeln!(notices, "\n{rule}\n{}\n{rule}\n\n{}", components.join("\n"), text.trim_end())?;
    }
    Ok(notices)
}

fn heading(dependency: &Crate) -> String {
    let heading = format!("{} {} ({})", dependency.name, dependency.version, dependency.licence);
    match dependency.native {
        Some(library) => format!("{heading}, with {} {} ({})", library.name, library.version, library.licence),
        None => heading,
    }
}

fn licence_texts(dependency: &Crate, standard_texts: &Path) -> Result<Vec<String>> {
    let directory = &dependency.directory;
    if let Some(library) = dependency.native {
        let files = library.licence_files.iter().map(|file| read(&directory.join(file)));
        let comments = library.licence_comments.iter().map(|file| copyright_comment(&directory.join(file)));
        return files.chain(comments).collect();
    }

    let files = licence_files(directory)?;
    if !files.is_empty() {
        return files.iter().map(|file| read(file)).collect();
    }

    // Some crates are published without their licence file.
    let name = &dependency.name;
    let mut alternatives = dependency.licence.split(" OR ").map(|id| standard_texts.join(format!("{id}.txt")));
    let standard = alternatives.find(|file| file.exists()).with_context(|| format!("no licence text for {name}"))?;
    let authors = match dependency.authors.as_slice() {
        [] => format!("the authors of {name}"),
        authors => authors.join(", "),
    };
    Ok(vec![format!("By {authors}. The crate has no licence file; this is the standard text.\n\n{}", read(&standard)?)])
}

/// Also searches subdirectories, where crates keep the licences of copied code and data.
fn licence_files(directory: &Path) -> Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().to_uppercase();
        if entry.file_type()?.is_dir() {
            files.extend(licence_files(&entry.path())?);
        } else if PREFIXES.iter().any(|prefix| name.starts_with(prefix)) && !name.ends_with(".RS") {
            files.push(entry.path());
        }
    }
    Ok(files)
}

/// Returns the first block comment with a copyright in a C source.
fn copyright_comment(file: &Path) -> Result<String> {
    let source = read(file)?;
    let mut comments = source.split("/*").skip(1).filter_map(|rest| rest.split("*/").next());
    let comment = comments.find(|comment| comment.contains("Copyright"));
    Ok(comment.with_context(|| format!("{} has no copyright comment", file.display()))?.to_owned())
}

/// Returns the text of Rust's generated page, which escapes only these five characters.
fn strip_markup(html: &str) -> String {
    let mut text: String = html.split('<').map(|part| part.split_once('>').map_or(part, |(_, text)| text)).collect();
    for character in ['"', '\'', '<', '>', '&'] {
        text = text.replace(&format!("&#{};", u32::from(character)), &character.to_string());
    }
    text.lines().map(str::trim).filter(|line| !line.is_empty()).collect::<Vec<_>>().join("\n")
}

fn read(file: &Path) -> Result<String> {
    let bytes = fs::read(file).with_context(|| format!("cannot read {}", file.display()))?;
    Ok(String::from_utf8_lossy(&bytes).replace("\r\n", "\n"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn notices_cover_crates_and_native_code_but_no_test_tool() {
        let notices = text(Platform::HOST).unwrap();
        for expected in [
            "\ntokio 1.",
            "\nopenraft 0.",
            "The LevelDB Authors",
            "xxHash - Extremely Fast Hash algorithm",
            "LZ4 Library",
            "with AWS-LC",
            "Daan Leijen",
            "GCC RUNTIME LIBRARY EXCEPTION",
            "Copyright notices for The Rust Standard Library",
        ] {
            assert!(notices.contains(expected), "the notices lack {expected}");
        }
        for unexpected in ["\nproptest ", "\nturmoil ", "/registry/src/", "&#"] {
            assert!(!notices.contains(unexpected), "the notices contain {unexpected}");
        }
    }
}
