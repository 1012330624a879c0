//! Reads the PROXY header, version 1 or 2, with which a load balancer begins a connection.
//!
//! <https://www.haproxy.org/download/2.6/doc/proxy-protocol.txt>

use ppp::{v1, v2};
use std::io;
use std::net::IpAddr;
use tokio::io::{AsyncRead, AsyncReadExt as _};

/// Length of the shortest header, `PROXY UNKNOWN\r\n`.
const SHORTEST_BYTES: usize = 15;
/// Length of the fixed part of a header of version 2.
const BINARY_BYTES_MIN: usize = 16;
/// Length of the longest header of version 1.
const LINE_BYTES_MAX: usize = 107;
/// Longest rest of a header of version 2, in bytes. Balancers add some hundred bytes about TLS and their network.
const FIELDS_BYTES_MAX: usize = 4096;

/// Reads the header and not a byte more. Returns the client's address; `None` for a connection of the proxy itself, such as a health
/// check.
///
/// # Errors
/// [`io::ErrorKind::InvalidData`] if the connection begins with anything else.
pub(super) async fn read(stream: &mut (impl AsyncRead + Unpin)) -> io::Result<Option<IpAddr>> {
    let mut header = vec![0; SHORTEST_BYTES];
    stream.read_exact(&mut header).await?;
    let source = if header.starts_with(v2::PROTOCOL_PREFIX) {
        read_binary(stream, header).await?
    } else if header.starts_with(v1::PROTOCOL_PREFIX.as_bytes()) {
        read_line(stream, header).await?
    } else {
        return Err(invalid("the connection does not begin with a PROXY header"));
    };
    Ok(source.map(|source| source.to_canonical()))
}

/// Reads the rest of a header of version 2.
async fn read_binary(stream: &mut (impl AsyncRead + Unpin), mut header: Vec<u8>) -> io::Result<Option<IpAddr>> {
    // One byte of the fixed part is still unread. Its last two bytes are the length of the rest.
    header.push(stream.read_u8().await?);
    let length = usize::from(u16::from_be_bytes([header[14], header[15]]));
    if length > FIELDS_BYTES_MAX {
        return Err(invalid("the PROXY header is too long"));
    }

    header.resize(BINARY_BYTES_MIN + length, 0);
    stream.read_exact(&mut header[BINARY_BYTES_MIN..]).await?;
    let header = v2::Header::try_from(&header[..]).map_err(invalid)?;
    Ok(match (header.command, header.addresses) {
        (v2::Command::Proxy, v2::Addresses::IPv4(addresses)) => Some(addresses.source_address.into()),
        (v2::Command::Proxy, v2::Addresses::IPv6(addresses)) => Some(addresses.source_address.into()),
        _ => None,
    })
}

/// Reads the rest of a header of version 1.
async fn read_line(stream: &mut (impl AsyncRead + Unpin), mut header: Vec<u8>) -> io::Result<Option<IpAddr>> {
    while !header.ends_with(b"\n") && header.len() < LINE_BYTES_MAX {
        header.push(stream.read_u8().await?);
    }
    if !header.is_ascii() {
        return Err(invalid("the PROXY header is not ASCII"));
    }
    Ok(match v1::Header::try_from(&header[..]).map_err(invalid)?.addresses {
        v1::Addresses::Tcp4(addresses) => Some(addresses.source_address.into()),
        v1::Addresses::Tcp6(addresses) => Some(addresses.source_address.into()),
        v1::Addresses::Unknown => None,
    })
}

fn invalid(cause: impl ToString) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, cause.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn binary(rest: &[u8]) -> Vec<u8> {
        [v2::PROTOCOL_PREFIX, rest].concat()
    }

    #[tokio::test]
    async fn a_header_names_the_client_and_leaves_the_rest_unread() {
        let rows = [
            (b"PROXY TCP4 192.0.2.1 10.0.0.1 4711 443\r\n".to_vec(), Some("192.0.2.1")),
            (b"PROXY TCP6 2001:db8::1 2001:db8::2 4711 443\r\n".to_vec(), Some("2001:db8::1")),
            (b"PROXY TCP6 ::ffff:192.0.2.1 ::1 4711 443\r\n".to_vec(), Some("192.0.2.1")),
            (b"PROXY UNKNOWN\r\n".to_vec(), None),
            (binary(b"\x21\x11\x00\x0c\xc0\x00\x02\x01\x0a\x00\x00\x01\x12\x67\x01\xbb"), Some("192.0.2.1")),
            // With a further field.
            (
                binary(b"\x21\x11\x00\x10\xc0\x00\x02\x01\x0a\x00\x00\x01\x12\x67\x01\xbb\xea\x00\x01x"),
                Some("192.0.2.1"),
            ),
            (binary(b"\x20\x00\x00\x00"), None),
        ];
        for (header, expected) in rows {
            let sent = [&header[..], b"GET"].concat();
            let mut stream = &sent[..];
            let found = read(&mut stream).await.unwrap().map(|address| address.to_string());
            assert_eq!((found.as_deref(), stream), (expected, &b"GET"[..]), "{header:?}");
        }
    }

    #[tokio::test]
    async fn anything_else_is_rejected() {
        for header in [
            b"GET / HTTP/1.1\r\nhost: x\r\n\r\n".to_vec(),
            b"PROXY TCP4 192.0.2.1 10.0.0.1 4711 443\n".to_vec(),
            b"PROXY TCP4 192.0.2.256 10.0.0.1 4711 443\r\n".to_vec(),
            "PROXY UNKNOWN \ré\n".into(),
            [&b"PROXY UNKNOWN"[..], &[b' '; 200]].concat(),
            binary(b"\x21\x11\xff\xff"),
            binary(b"\x21\x11\x00\x01x"),
            binary(b"\x31\x11\x00\x00"),
        ] {
            assert_eq!(read(&mut &header[..]).await.unwrap_err().kind(), io::ErrorKind::InvalidData, "{header:?}");
        }
    }
}
