//! A web server that stands for functions, subscribers and buckets. It does not respond below `/held` until it is released.

use anyhow::Result;
use axum::body::Bytes;
use axum::http::Uri;
use std::sync::{Arc, Mutex};
use tokio::sync::watch;

pub(super) struct Receiver {
    pub(super) url: String,
    /// The path and the body of each request, in the order of arrival.
    requests: Arc<Mutex<Vec<String>>>,
    is_released: watch::Sender<bool>,
}

impl Receiver {
    pub(super) async fn start() -> Result<Self> {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await?;
        let url = format!("http://{}", listener.local_addr()?);
        let requests = Arc::new(Mutex::new(Vec::new()));
        let (is_released, mut release) = watch::channel(false);

        let arrived = requests.clone();
        let respond = move |uri: Uri, body: Bytes| async move {
            arrived.lock().expect("no panic").push(format!("{} {}", uri.path(), String::from_utf8_lossy(&body)));
            if uri.path().starts_with("/held") {
                let _ = release.wait_for(|is_released| *is_released).await;
            }
            "null"
        };
        let router = axum::Router::new().fallback(respond);
        tokio::spawn(async move { axum::serve(listener, router).await });
        Ok(Self { url, requests, is_released })
    }

    pub(super) fn release(&self) {
        self.is_released.send_replace(true);
    }

    /// The positions of the requests below `path` that name the account.
    pub(super) fn positions(&self, path: &str, account: &str) -> Vec<usize> {
        let requests = self.requests.lock().expect("no panic");
        let matching = requests.iter().enumerate().filter(|(_, text)| text.starts_with(path) && text.contains(account));
        matching.map(|(position, _)| position).collect()
    }

    /// Waits for `count` such requests. Returns the position of the last one.
    pub(super) async fn wait_for(&self, count: usize, path: &str, account: &str) -> Result<usize> {
        let what = format!("{count} requests of {account} to {path}");
        tests::until_async(&what, super::TIMEOUT, || async { self.positions(path, account).get(count - 1).copied() })
            .await
    }
}
