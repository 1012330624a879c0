//! What a long run meets: connections that a proxy closes, and requests that are signed again.

use anyhow::Result;
use hyper::{HeaderMap, Method};
use load_generator::connection::Call;
use load_generator::generator::{Bounds, Load, Pace, Run};
use std::time::Duration;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpListener;

const PATIENCE: Duration = Duration::from_secs(60);

#[tokio::test]
async fn a_run_continues_with_new_connections_and_renewed_calls() -> Result<()> {
    let listener = TcpListener::bind("127.0.0.1:0").await?;
    let endpoint = format!("http://{}", listener.local_addr()?);
    let load =
        |path| Call::new(Method::GET, &endpoint, path, HeaderMap::new(), Vec::new()).map(|call| Load::new(vec![call]));
    let run = Run::new(load("/first")?, Bounds { connections: 1, call_timeout: PATIENCE, backlog_max: PATIENCE });
    let generating = tokio::spawn(run.clone().generate(Pace::Rate(100), Duration::from_millis(30)));

    for expected in ["GET /first ", "GET /renewed ", "GET /renewed "] {
        let (mut stream, _) = tokio::time::timeout(PATIENCE, listener.accept()).await??;
        let mut head = String::new();
        while !head.ends_with("\r\n\r\n") {
            head.push(stream.read_u8().await?.into());
        }
        assert!(head.starts_with(expected), "{head}");

        run.renew(load("/renewed")?);
        stream.write_all(b"HTTP/1.1 200 OK\r\nconnection: close\r\ncontent-length: 0\r\n\r\n").await?;
    }

    let outcome = generating.await??;
    assert!(outcome.early_end.is_none());
    assert_eq!(outcome.latencies.count(), 3);
    Ok(())
}
