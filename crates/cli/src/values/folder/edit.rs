//! `edit --recursive`: opens all parameters below a path in the user's editor.

use super::commit::{commit, preview};
use crate::args::ChangeOptions;
use crate::endpoints::Service;
use crate::files;
use crate::server::Server;
use crate::values::editor::Editor;
use anyhow::{Context as _, Result, ensure};
use std::io::IsTerminal as _;
use std::path::Path;
use transfer::Kind;
use transfer::folder::Document;
use transfer::limits::FILE_BYTES_MAX;
use transfer::place::Place;

pub async fn edit(path: &str, yes: bool, options: &ChangeOptions) -> Result<()> {
    // Fail before the user has done the work.
    let can_confirm = yes || options.dry_run || std::io::stdin().is_terminal();
    ensure!(can_confirm, "nothing was changed: there is no terminal to ask on. Run the command again with --yes");

    let server = Server::Cluster(options.shown.caller.client_for(&[Service::Ssm])?);
    let place = Place::new(Kind::Parameter, path, &server)?;
    let document = Document::read(&place).await?;

    let editor = Editor::create("values.json", document.text().as_bytes())?;
    editor.run(|file| Ok(document.check(&read(file)?)?)).await?;

    let saving = async {
        let proposal = document.propose(&read(editor.path())?).await?;
        preview(&proposal);
        commit(&place, &proposal, yes, options).await
    };
    let saved = saving.await;
    editor.finish(saved)?.print(options)
}

fn read(file: &Path) -> Result<String> {
    String::from_utf8(files::read(file, FILE_BYTES_MAX)?).ok().context("the file is not in UTF-8")
}
