//! The sections `[listen]` and `[tls]`.

use super::Config;
use super::value::{ConfigError, invalid_value, is_host, require_absolute};
use ipnet::IpNet;
use serde::{Deserialize, Serialize};
use state_machine::Arn;
use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};

/// The node's addresses. Ports are named explicitly: peers and clients have them written down.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Listen {
    /// The clients' port: AWS's protocols, gRPC and the console.
    pub clients: SocketAddr,
    /// Raft and admission, over mTLS.
    pub peers: SocketAddr,
    /// Where other nodes reach `peers`, `host:port`; the listening address when absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub peers_advertised: Option<String>,
    /// `/metrics`, `/healthz`, `/readyz`, without TLS: keep it on a private address.
    pub metrics: SocketAddr,
    /// Revocation lists and OCSP of private CAs, for everybody and without TLS. The URLs in certificates have port 80. Not served when
    /// absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub revocation: Option<SocketAddr>,
    /// Serves plain HTTP to other machines too, because a mesh or a proxy on this machine encrypts the traffic.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub clients_in_clear: bool,
    /// Addresses and networks of load balancers, such as `10.0.0.0/24`. Their `X-Forwarded-For` names the client.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub trusted_proxies: Vec<String>,
    /// Connections of trusted proxies must begin with a PROXY header, version 1 or 2. It names the client.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub proxy_protocol: bool,
}

impl Listen {
    /// The trusted proxies, parsed.
    pub fn proxies(&self) -> gateway::Proxies {
        let trusted = self.trusted_proxies.iter().map(|text| network(text).expect("validate parsed the network"));
        gateway::Proxies { trusted: trusted.collect(), proxy_protocol: self.proxy_protocol }
    }
}

/// Parses a network, or a single address.
fn network(text: &str) -> Option<IpNet> {
    text.parse().ok().or_else(|| Some(text.parse::<IpAddr>().ok()?.to_canonical().into()))
}

/// The certificate that clients see.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Tls {
    /// A PEM file with the certificate, followed by the chain to an authority that clients trust. Or the ARN of a certificate of
    /// this cluster's Certificate Manager, which is renewed while the node serves. Or `cluster`, for one of the cluster's own CA.
    pub certificate: String,
    /// The file of the private key, in PEM. Absent with an ARN.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key: Option<PathBuf>,
    /// Further names in a certificate of the cluster's CA, such as that of a load balancer.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub names: Vec<String>,
    /// The oldest version of TLS that clients may use.
    #[serde(default)]
    pub min_version: TlsVersion,
    /// Asks clients for certificates, which authenticate them by the trust anchors of Roles Anywhere.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub client_certificates: bool,
}

impl Tls {
    /// Has each node issue its own certificate under the cluster's CA.
    pub const OF_CLUSTER: &str = "cluster";

    /// The ARN of the certificate; `None` if it is in files.
    pub fn arn(&self) -> Option<&str> {
        Some(self.certificate.as_str()).filter(|certificate| certificate.starts_with("arn:"))
    }
}

/// A version of TLS.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum TlsVersion {
    /// For clients that know no newer one.
    #[serde(rename = "1.2")]
    V1_2,
    /// Every AWS SDK supports it.
    #[default]
    #[serde(rename = "1.3")]
    V1_3,
}

impl Config {
    pub(super) fn validate_proxies(&self) -> Result<(), ConfigError> {
        let Listen { trusted_proxies, proxy_protocol, .. } = &self.listen;
        if let Some(text) = trusted_proxies.iter().find(|text| network(text).is_none()) {
            return Err(invalid_value(
                "listen.trusted_proxies",
                text,
                "an IP address, or a network such as 10.0.0.0/24",
            ));
        }
        if *proxy_protocol && trusted_proxies.is_empty() {
            return Err(invalid_value("listen.proxy_protocol", "true", "absent without listen.trusted_proxies"));
        }
        Ok(())
    }

    /// The addresses for clients, each with the name of its option.
    fn client_addresses(&self) -> impl Iterator<Item = (&'static str, SocketAddr)> {
        let endpoints = self.endpoints.iter().map(|endpoint| ("endpoints.listen", endpoint.listen));
        [("listen.clients", self.listen.clients)].into_iter().chain(endpoints)
    }

    pub(super) fn validate_tls(&self) -> Result<(), ConfigError> {
        if let Some(name) = self.tls.iter().flat_map(|tls| &tls.names).find(|name| !is_host(name)) {
            return Err(invalid_value("tls.names", name, "a DNS name or an IP address"));
        }
        match &self.tls {
            Some(Tls { key: None, certificate, .. }) if certificate == Tls::OF_CLUSTER => Ok(()),
            Some(Tls { key: Some(key), certificate, .. }) => {
                require_absolute("tls.certificate", Path::new(certificate))?;
                require_absolute("tls.key", key)
            }
            Some(tls) => {
                let arn = tls.arn().and_then(|arn| arn.parse::<Arn>().ok());
                let is_own = arn.is_some_and(|arn| arn.service() == "acm" && arn.region() == self.region);
                let rule = "\"cluster\", the ARN of a certificate in this Region, or a file with [tls] key";
                if is_own { Ok(()) } else { Err(invalid_value("tls.certificate", &tls.certificate, rule)) }
            }
            None if self.listen.clients_in_clear => Ok(()),
            None => {
                let rule = "a loopback address without [tls], for secrets would travel in clear";
                let exposed = self.client_addresses().find(|(_, address)| !address.ip().is_loopback());
                exposed.map_or(Ok(()), |(field, address)| Err(invalid_value(field, &address.to_string(), rule)))
            }
        }
    }

    /// The URL at which clients reach this node.
    pub fn clients_url(&self) -> String {
        let scheme = if self.tls.is_some() { "https" } else { "http" };
        format!("{scheme}://{}", self.reachable(self.listen.clients))
    }

    /// The URL of the metrics port.
    pub fn metrics_url(&self) -> String {
        format!("http://{}", self.reachable(self.listen.metrics))
    }

    /// A listening address as `host:port` for callers. The host that peers dial replaces `0.0.0.0` and `::`.
    fn reachable(&self, address: SocketAddr) -> String {
        let advertised = self.peers_advertised();
        match advertised.rsplit_once(':') {
            Some((host, _)) if address.ip().is_unspecified() => format!("{host}:{}", address.port()),
            _ => address.to_string(),
        }
    }

    /// The names of this node in a certificate of the cluster's CA.
    pub fn names_for_clients(&self) -> Vec<String> {
        let advertised = self.peers_advertised();
        let advertised = advertised.rsplit_once(':').map(|(host, _)| host.trim_matches(['[', ']']).to_owned());
        let listens = self.client_addresses().map(|(_, address)| address.ip()).filter(|ip| !ip.is_unspecified());
        let own = [self.name.clone()].into_iter().chain(listens.map(|ip| ip.to_string()));
        let local = ["localhost", "127.0.0.1", "::1"].map(str::to_owned);
        let mut names = Vec::new();
        for name in own
            .chain(advertised.filter(|host| is_host(host)))
            .chain(self.tls.iter().flat_map(|tls| tls.names.clone()))
            .chain(local)
        {
            if !names.contains(&name) {
                names.push(name);
            }
        }
        names
    }

    pub(super) fn validate_addresses(&self) -> Result<(), ConfigError> {
        let Listen { peers, metrics, revocation, .. } = self.listen;
        let own = self.client_addresses().chain([("listen.peers", peers), ("listen.metrics", metrics)]);
        let own = own.chain(revocation.map(|address| ("listen.revocation", address)));
        let mut taken = Vec::new();
        for (field, address) in own {
            if address.port() == 0 {
                return Err(invalid_value(field, &address.to_string(), "an address with a port that is not 0"));
            }
            if taken.contains(&address) {
                return Err(invalid_value(
                    field,
                    &address.to_string(),
                    "an address that no other part of the node has",
                ));
            }
            taken.push(address);
        }
        let advertised = self.peers_advertised();
        let Some((host, port)) = advertised.rsplit_once(':') else {
            return Err(invalid_value("listen.peers_advertised", &advertised, "host:port"));
        };
        let everywhere = host == "0.0.0.0" || host == "[::]";
        if host.is_empty() || everywhere || !port.parse::<u16>().is_ok_and(|port| port != 0) {
            let rule = "host:port, with a host that other nodes can reach";
            return Err(invalid_value("listen.peers_advertised", &advertised, rule));
        }
        Ok(())
    }
}
