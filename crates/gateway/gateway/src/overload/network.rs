//! Groups client addresses into networks. All addresses of a network share its limits.

use std::net::{IpAddr, Ipv6Addr};

/// The prefix length of an IPv6 network, in bits. Its owner has all addresses in it (RFC 6177), so a limit per address
/// would have no effect.
const NETWORK_BITS: u32 = 64;

/// An IPv4 address, or a /64 of IPv6.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) struct Network(IpAddr);

impl Network {
    /// Returns the network of a peer.
    pub fn of(address: IpAddr) -> Self {
        match address.to_canonical() {
            // Masking `::1` would give `::`, which is no longer loopback.
            IpAddr::V6(address) if !address.is_loopback() => {
                Self(Ipv6Addr::from_bits(address.to_bits() & (u128::MAX << (128 - NETWORK_BITS))).into())
            }
            whole => Self(whole),
        }
    }

    /// Returns true for this machine.
    pub fn is_loopback(self) -> bool {
        self.0.is_loopback()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_of_one_network_count_as_one() {
        let rows = [
            ("192.0.2.1", "192.0.2.1", true),
            ("192.0.2.1", "192.0.2.2", false),
            ("::ffff:192.0.2.1", "192.0.2.1", true),
            ("2001:db8:0:1::1", "2001:db8:0:1:ffff:ffff:ffff:ffff", true),
            ("2001:db8:0:1::1", "2001:db8:0:2::1", false),
            ("::1", "::2", false),
        ];
        for (one, other, is_same) in rows {
            let network = |text: &str| Network::of(text.parse().unwrap());
            assert_eq!(network(one) == network(other), is_same, "{one} and {other}");
        }

        for (address, expected) in [("127.0.0.1", true), ("127.9.9.9", true), ("::1", true), ("2001:db8::1", false)] {
            assert_eq!(Network::of(address.parse().unwrap()).is_loopback(), expected, "{address}");
        }
    }
}
