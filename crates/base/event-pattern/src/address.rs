//! CIDR blocks of IP addresses.

use crate::json::Malformed;
use std::net::IpAddr;

/// A block in CIDR notation, such as `10.0.0.0/24`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Block {
    address: IpAddr,
    prefix_bits: u32,
}

impl Block {
    /// Parses a block. As at AWS, errors contain no position.
    pub fn parse(text: &str) -> Result<Self, Malformed> {
        let malformed = |reason: &str| Malformed(reason.to_owned());
        let (address, bits) = text
            .split_once('/')
            .filter(|(_, bits)| !bits.contains('/'))
            .ok_or_else(|| malformed("Malformed CIDR, one '/' required"))?;
        let bits: i32 = bits.parse().map_err(|_| malformed("Malformed CIDR, mask bits must be an integer"))?;
        let prefix_bits =
            u32::try_from(bits).map_err(|_| malformed("Malformed CIDR, mask bits must not be negative"))?;

        let address: IpAddr = address.parse().map_err(|_| malformed(&format!("Nonstandard IP address: {address}")))?;
        match address {
            IpAddr::V4(_) if prefix_bits > 31 => Err(malformed("IPv4 mask bits must be < 32")),
            IpAddr::V6(_) if prefix_bits > 127 => Err(malformed("IPv6 mask bits must be < 128")),
            _ => Ok(Self { address, prefix_bits }),
        }
    }

    /// Returns true if `text` is an IP address in this block.
    pub fn has(self, text: &str) -> bool {
        // The leading zeros of the XOR are the length of the prefix that both addresses share.
        match (self.address, text.parse::<IpAddr>()) {
            (IpAddr::V4(own), Ok(IpAddr::V4(other))) => {
                (own.to_bits() ^ other.to_bits()).leading_zeros() >= self.prefix_bits
            }
            (IpAddr::V6(own), Ok(IpAddr::V6(other))) => {
                (own.to_bits() ^ other.to_bits()).leading_zeros() >= self.prefix_bits
            }
            _ => false,
        }
    }
}
