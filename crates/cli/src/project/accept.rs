//! `lockstep accept`: shows a project's files, and lets commands use them.

use super::file::ProjectFile;
use super::trust::Candidate;
use super::{FILE_NAME, lookup};
use crate::args::Accept;
use crate::output;
use anyhow::{Context as _, Result, ensure};

/// Accepts the nearest project file, and the overrides beside it.
///
/// # Errors
/// If there is no file, one is invalid or another user's, or the user declines.
pub fn accept(arguments: &Accept) -> Result<()> {
    let path = lookup::find();
    let path = path.with_context(|| format!("there is no {FILE_NAME} here or above. `lockstep setup` writes one"))?;
    let project = Candidate::read_own(&path)?;
    let file = ProjectFile::parse(&project.text).with_context(|| path.display().to_string())?;

    let local = lookup::find_local(&path).map(|path| Candidate::read_own(&path)).transpose()?;
    if let Some(local) = &local {
        file.parse_overrides(&local.text).with_context(|| local.path.display().to_string())?;
    }

    let candidates: Vec<Candidate> = [project].into_iter().chain(local).collect();
    if !arguments.yes {
        // Overrides can have a developer's passwords, so the text goes only to a person.
        if std::io::IsTerminal::is_terminal(&std::io::stderr()) {
            for Candidate { path, text } in &candidates {
                output::note(&format!("{}:\n\n{}\n", path.display(), text.trim_end()));
            }
        }
        ensure!(output::confirm(&question(&file))?, "nothing was accepted");
    }

    for candidate in &candidates {
        candidate.accept()?;
        output::note(&format!("Accepted {}.", candidate.path.display()));
    }
    Ok(())
}

/// Names the endpoints as the parser has read them, because comments and escapes can disguise them in the text.
fn question(file: &ProjectFile) -> String {
    match file.endpoints.as_slice() {
        [] => "Use these settings?".to_owned(),
        endpoints => format!("Use these settings, and send your credentials and values to {}?", endpoints.join(", ")),
    }
}
