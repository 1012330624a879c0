//! The operator's catalogue of public parameters and machine images, from a file or an endpoint.

use crate::base::limits;
use async_trait::async_trait;
use http::{Request, StatusCode};
use node_config::Config;
use serde::Deserialize;
use ssm::{Catalogue, PublicParameters};
use std::error::Error;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::SystemTime;
use tokio::time::Instant;

/// The documents that the configuration names.
pub(crate) struct ConfiguredCatalogue {
    public_parameters: Option<PathBuf>,
    machine_images: Option<String>,
    read: Mutex<LastRead>,
}

/// The public parameters as they were read last.
#[derive(Default)]
struct LastRead {
    parameters: Arc<PublicParameters>,
    last_check: Option<FileCheck>,
}

#[derive(Clone, Copy)]
struct FileCheck {
    checked_at: Instant,
    /// The file's modification time, if it could be read.
    changed_at: Option<SystemTime>,
}

/// The output of `aws ec2 describe-images`, without the fields that are not needed.
#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Images {
    images: Vec<Image>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Image {
    image_id: String,
}

impl ConfiguredCatalogue {
    pub(crate) fn new(config: &Config) -> Self {
        let public_parameters = config.public_parameters.clone();
        let machine_images = config.machine_images.clone();
        Self { public_parameters, machine_images, read: Mutex::default() }
    }
}

#[async_trait]
impl Catalogue for ConfiguredCatalogue {
    fn public_parameters(&self) -> Arc<PublicParameters> {
        let mut read = self.read.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(path) = &self.public_parameters {
            read.refresh(path, Instant::now());
        }
        read.parameters.clone()
    }

    fn lists_images(&self) -> bool {
        self.machine_images.is_some()
    }

    async fn has_image(&self, id: &str) -> Result<bool, String> {
        let location = self.machine_images.as_ref().ok_or("the configuration does not list machine images")?;
        let (attempts, pause) = limits::IMAGE_ATTEMPTS;
        let mut attempt = 1;
        loop {
            let response = tokio::time::timeout(limits::IMAGE_TIMEOUT, has_image(location, id)).await;
            match response.unwrap_or_else(|_| Err("it did not respond in time".into())) {
                Err(cause) if attempt == attempts => return Err(format!("{location}: {cause}")),
                Err(_) => tokio::time::sleep(pause).await,
                Ok(found) => return Ok(found),
            }
            attempt += 1;
        }
    }
}

impl LastRead {
    /// Reads the file if it has changed. An unreadable file changes nothing.
    fn refresh(&mut self, path: &Path, now: Instant) {
        if self.last_check.is_some_and(|last| now.duration_since(last.checked_at) < limits::PUBLIC_PARAMETERS_INTERVAL)
        {
            return;
        }

        let changed_at = std::fs::metadata(path).and_then(|file| file.modified()).ok();
        let previous = self.last_check.replace(FileCheck { checked_at: now, changed_at });
        if previous.is_some_and(|previous| previous.changed_at == changed_at) {
            return;
        }

        let document = textfile::read(path).map_err(|error| error.cause.to_string());
        match document.and_then(|document| PublicParameters::parse(document.as_bytes())) {
            Ok(parameters) => self.parameters = Arc::new(parameters),
            Err(cause) => tracing::warn!(path = %path.display(), cause, "failed to read the public parameters"),
        }
    }
}

/// Whether the document at a path or URL has the image. An endpoint may respond with that image alone, or with HTTP 404.
async fn has_image(location: &str, id: &str) -> Result<bool, Box<dyn Error + Send + Sync>> {
    let document = match location.starts_with('/') {
        true => Some(textfile::decode(&tokio::fs::read(location).await?)?.as_bytes().to_vec()),
        false => get(location, id).await?,
    };
    let Some(document) = document else { return Ok(false) };
    let Images { images } = serde_json::from_slice(&document)?;
    Ok(images.iter().any(|image| image.image_id == id))
}

async fn get(url: &str, id: &str) -> Result<Option<Vec<u8>>, Box<dyn Error + Send + Sync>> {
    let url = format!("{url}{}ImageId={id}", if url.contains('?') { '&' } else { '?' });
    let call = outbound::Call::new(limits::IMAGE_TIMEOUT, limits::IMAGES_BYTES_MAX);
    let response = call.send(Request::get(url).body(Vec::new())?).await?;
    match response.status() {
        StatusCode::NOT_FOUND => Ok(None),
        StatusCode::OK => Ok(Some(response.into_body())),
        status => Err(format!("it answered {status}").into()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ID: &str = "ami-0123456789abcdef0";

    #[tokio::test]
    async fn images_are_found_in_a_file() {
        let directory = tempfile::tempdir().expect("a directory");
        let path = directory.path().join("images.json");
        std::fs::write(&path, format!(r#"{{"Images": [{{"ImageId": "{ID}", "State": "available"}}]}}"#))
            .expect("written");
        let place = path.to_str().expect("UTF-8");
        assert!(has_image(place, ID).await.expect("read"));
        assert!(!has_image(place, "ami-12345678").await.expect("read"));
        std::fs::write(&path, "{}").expect("written");
        assert!(has_image(place, ID).await.is_err());
        assert!(has_image("/nowhere", ID).await.is_err());
    }

    #[test]
    fn public_parameters_are_read_again_when_they_have_changed() {
        let directory = tempfile::tempdir().expect("a directory");
        let path = directory.path().join("public.json");
        let mut read = LastRead::default();
        let mut now = Instant::now();
        let document = |version: u64| {
            let entry =
                format!(r#"{{"Name": "/aws/service/a", "Type": "String", "Value": "1", "Version": {version}}}"#);
            format!(r#"{{"Parameters": [{entry}]}}"#)
        };
        let write = |version: u64, changed_at: u64| {
            std::fs::write(&path, document(version)).expect("written");
            let file = std::fs::File::options().write(true).open(&path).expect("there");
            file.set_modified(SystemTime::UNIX_EPOCH + std::time::Duration::from_secs(changed_at)).expect("set");
        };
        // Whether the parameters have this version after the next look at the file.
        let mut has = |version: u64| {
            now += limits::PUBLIC_PARAMETERS_INTERVAL;
            read.refresh(&path, now);
            *read.parameters == PublicParameters::parse(document(version).as_bytes()).expect("a document")
        };
        assert!(!has(1), "there is no file");
        write(1, 1);
        assert!(has(1));
        write(2, 1);
        assert!(has(1), "the file looks unchanged");
        write(2, 2);
        assert!(has(2));
        std::fs::write(&path, "broken").expect("written");
        assert!(has(2), "the previous ones stay");
    }
}
