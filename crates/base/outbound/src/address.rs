//! Protection against server-side request forgery (SSRF): the addresses that a node may connect to when a client chooses the host.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

/// Metadata services outside of the link-local range.
const METADATA_V4: [Ipv4Addr; 3] = [
    Ipv4Addr::new(100, 100, 100, 200), // Alibaba Cloud
    Ipv4Addr::new(168, 63, 129, 16),   // Azure's WireServer
    Ipv4Addr::new(192, 0, 0, 192),     // Oracle Cloud Classic
];

/// The first 32 bits of the unique local networks that have metadata services. Other unique local addresses are private networks like
/// 10.0.0.0/8.
const METADATA_V6: [[u16; 2]; 6] = [
    [0xfd00, 0x0ec2], // AWS: instance metadata, EKS Pod Identity
    [0xfd20, 0x00ce], // Google Cloud
    [0xfd00, 0x00c1], // Oracle Cloud
    [0xfd00, 0x0100], // Alibaba Cloud
    [0xfd00, 0x0042], // Scaleway
    [0xfd00, 0xa9fe], // Akamai
];

/// Returns false for the machine itself, for its link, and for the metadata services where clouds serve credentials. An IPv6 address that
/// leads to an IPv4 address counts as that one.
pub fn is_remote(address: IpAddr) -> bool {
    match address {
        IpAddr::V4(address) => is_remote_v4(address),
        IpAddr::V6(address) => is_remote_v6(address) && embedded(address).into_iter().all(is_remote_v4),
    }
}

fn is_remote_v4(address: Ipv4Addr) -> bool {
    let is_this_network = address.octets()[0] == 0;
    let is_local = is_this_network || address.is_loopback() || address.is_link_local();
    !(is_local || address.is_multicast() || address.is_broadcast() || METADATA_V4.contains(&address))
}

fn is_remote_v6(address: Ipv6Addr) -> bool {
    let [first, second, ..] = address.segments();
    let is_local = address.is_unspecified() || address.is_loopback() || address.is_unicast_link_local();
    !(is_local || address.is_multicast() || METADATA_V6.contains(&[first, second]))
}

/// Returns the IPv4 addresses to which a translator or a tunnel may send the packets for an IPv6 address.
fn embedded(address: Ipv6Addr) -> Vec<Ipv4Addr> {
    let octets = address.octets();
    let at = |places: [usize; 4]| Ipv4Addr::from(places.map(|place| octets[place]));
    let last = at([12, 13, 14, 15]);
    match address.segments() {
        // 6to4 (RFC 3056), whose hosts can be ISATAP hosts, too.
        [0x2002, _, _, _, 0 | 0x200, 0x5efe, _, _] => vec![at([2, 3, 4, 5]), last],
        [0x2002, ..] => vec![at([2, 3, 4, 5])],
        // Teredo (RFC 4380): the server, and the client with its bits inverted.
        [0x2001, 0, ..] => vec![at([4, 5, 6, 7]), !last],
        // NAT64 for local use (RFC 8215). The network may use any layout of RFC 6052, so all are checked. A wrong
        // layout mostly reads a zero as the first octet, and is left out so that it does not reject a valid address.
        [0x64, 0xff9b, 1, ..] => {
            let layouts = [at([6, 7, 9, 10]), at([7, 9, 10, 11]), at([9, 10, 11, 12]), last];
            let possible: Vec<Ipv4Addr> = layouts.into_iter().filter(|candidate| candidate.octets()[0] != 0).collect();
            if possible.is_empty() { vec![last] } else { possible }
        }
        // Compatible and mapped (RFC 4291), translated (RFC 2765), NAT64 (RFC 6052), and ISATAP (RFC 5214).
        [0, 0, 0, 0, 0, 0 | 0xffff, _, _]
        | [0, 0, 0, 0, 0xffff, 0, _, _]
        | [0x64, 0xff9b, 0, 0, 0, 0, _, _]
        | [_, _, _, _, 0 | 0x200, 0x5efe, _, _] => vec![last],
        _ => Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(address: &str, expected: bool) {
        assert_eq!(is_remote(address.parse().expect("an address")), expected, "{address}");
    }

    #[test]
    fn the_machine_its_link_and_metadata_services_are_not_remote() {
        for address in ["2001:db8::1", "fd12:3456:789a::1", "fd00::1", "fd00:ec3::254"] {
            check(address, true);
        }
        for address in ["::", "::1", "fe80::1", "fe80::a9fe:a9fe", "ff02::1", "fd00:ec2::254", "fd00:ec2::23"] {
            check(address, false);
        }
        for address in ["fd20:ce::254", "fd00:c1::a9fe:a9fe", "fd00:100::100:200", "fd00:42::42", "fd00:a9fe:a9fe::1"] {
            check(address, false);
        }
    }

    #[test]
    fn every_spelling_of_an_ipv4_address_counts_as_that_address() {
        let remote = ["192.0.2.1", "10.1.2.3", "100.100.100.201"].map(|address| (address, true));
        let local = ["127.0.0.1", "127.9.9.9", "0.0.0.0", "224.0.0.1", "255.255.255.255"];
        let metadata = ["169.254.169.254", "169.254.170.2", "100.100.100.200", "168.63.129.16", "192.0.0.192"];
        let others = local.into_iter().chain(metadata).map(|address| (address, false));
        for (address, expected) in remote.into_iter().chain(others) {
            let [a, b, c, d] = address.parse::<Ipv4Addr>().expect("an address").octets();
            for spelling in [
                address.to_owned(),
                format!("::{address}"),
                format!("::ffff:{address}"),
                format!("::ffff:0:{address}"),
                format!("64:ff9b::{address}"),
                format!("64:ff9b:1::{address}"),
                format!("64:ff9b:1:{a:02x}{b:02x}:{c:02x}:{d:02x}00::"),
                format!("64:ff9b:1:{a:02x}:{b:02x}:{c:02x}{d:02x}::"),
                format!("64:ff9b:1:0:{a:02x}:{b:02x}{c:02x}:{d:02x}00:0"),
                format!("2002:{a:02x}{b:02x}:{c:02x}{d:02x}::1"),
                format!("2001:0:c000:201::{:02x}{:02x}:{:02x}{:02x}", !a, !b, !c, !d),
                format!("2001:db8::5efe:{address}"),
            ] {
                check(&spelling, expected);
            }
        }
        check("0.1.2.3", false);
    }
}
