//! Access keys for other servers with AWS's APIs, in files of the form of `~/.aws/credentials`.

use aws_credential_types::Credentials;
use std::collections::BTreeMap;
use std::path::Path;

/// Reads the access key of one profile: `default`, or the only one.
pub(crate) fn read(path: &Path) -> Result<Credentials, String> {
    let text = textfile::read(path).map_err(|error| error.to_string())?;
    parse(&text).map_err(|cause| format!("{}: {cause}", path.display()))
}

fn parse(text: &str) -> Result<Credentials, String> {
    let mut profiles: BTreeMap<&str, BTreeMap<String, &str>> = BTreeMap::new();
    // Settings before the first section header belong to `default`.
    let mut profile = "default";
    let lines = text.split(['\n', '\r']).map(str::trim);
    for line in lines.filter(|line| !line.starts_with(['#', ';'])) {
        if let Some((name, _)) = line.strip_prefix('[').and_then(|rest| rest.split_once(']')) {
            profile = name.trim();
        } else if let Some((key, value)) = line.split_once(['=', ':']) {
            profiles.entry(profile).or_default().insert(key.trim().to_lowercase(), value.trim());
        }
    }

    if profiles.len() > 1 && !profiles.contains_key("default") {
        return Err("it has several profiles, and none is [default]".to_owned());
    }
    let values = profiles.remove("default").or_else(|| profiles.into_values().next()).unwrap_or_default();

    let value = |name: &str| {
        let found = values.get(name).filter(|value| !value.is_empty());
        found.map(|value| (*value).to_owned()).ok_or_else(|| format!("its profile has no {name}"))
    };
    let id = value("aws_access_key_id")?;
    let secret = value("aws_secret_access_key")?;
    Ok(Credentials::new(id, secret, value("aws_session_token").ok(), None, "file"))
}

#[cfg(test)]
mod tests {
    use super::*;

    const OWN: &str = "aws_access_key_id = A\naws_secret_access_key = a=\n";
    const OTHER: &str = "[other]\naws_access_key_id = B\naws_secret_access_key = b\naws_session_token = t\n";

    #[test]
    fn all_parts_of_an_access_key_come_from_one_profile() {
        for text in [
            OWN.to_owned(),
            format!("[backups]\n{OWN}"),
            format!("[default]\n{OWN}{OTHER}"),
            format!("{OTHER}[default] # ours\n# aws_session_token = old\n{OWN}"),
            format!("[default]\n{OWN}{OTHER}").replace('\n', "\r\n  "),
        ] {
            let key = parse(&text).unwrap();
            assert_eq!(
                (key.access_key_id(), key.secret_access_key(), key.session_token()),
                ("A", "a=", None),
                "{text}"
            );
        }

        // Neither is a profile guessed, nor is a missing secret taken from another profile.
        assert!(parse(&format!("[one]\n{OWN}{OTHER}")).unwrap_err().contains("several profiles"));
        assert!(
            parse(&format!("[default]\naws_access_key_id = A\n{OTHER}")).unwrap_err().contains("aws_secret_access_key")
        );
    }
}
