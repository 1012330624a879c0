//! `export`: writes the values of a place as a file that `import` reads.

use super::open;
use crate::args::{ExportFormat, ExportValues};
use crate::server::Server;
use crate::values::Kind;
use crate::{files, one_view, output, progress};
use anyhow::{Result, bail, ensure};
use std::io::IsTerminal as _;
use std::path::Path;
use transfer::file::{self, Format, Written};
use transfer::place::{Keep, Place};

pub async fn run(kind: Kind, arguments: &ExportValues) -> Result<()> {
    ensure!(arguments.dialect.is_none() || arguments.format == ExportFormat::Env, "--dialect is only for --format env");
    let format = match arguments.format {
        ExportFormat::Env => Format::Env(arguments.dialect),
        ExportFormat::Json => Format::Json,
        ExportFormat::Yaml => Format::Yaml,
    };

    let path = open::path(kind, arguments.path.as_deref(), arguments.env.as_deref(), "PATH")?;
    let server = Server::Cluster(arguments.caller.client_for(&[kind.into()])?);
    let place = Place::new(kind.into(), &path, &server)?;
    let reading = progress::count("Reading");
    let contents = place.read_source(Keep::Value, &|count| reading.inc(count as u64)).await?;
    drop(reading);
    one_view::note_place(&place, &contents);

    let Written { text, notes } = file::write(&contents.entries, format)?;
    for note in &notes {
        output::note(note);
    }

    if let Some(path) = arguments.out.as_deref().filter(|path| *path != Path::new("-")) {
        return files::replace(path, text.as_bytes());
    }

    let has_controls = text.contains(|character: char| character.is_control() && !"\n\t".contains(character));
    if has_controls && std::io::stdout().is_terminal() {
        bail!("a value has characters that would control the terminal. Use --out or --format json");
    }
    Ok(output::print_bytes(text.as_bytes())?)
}
