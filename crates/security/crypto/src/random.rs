//! Random numbers of all crates: those of aws-lc's generator, mixed with those of the kernel.
//!
//! A machine that is cloned with its memory has the same state of aws-lc's generator twice. That generator then differs only by the
//! processor's random numbers, and the kernel's only once it is reseeded. Either suffices for the mix. No secret is generated in advance,
//! because a clone would repeat it.

use crate::{CryptoError, Secret};
use aws_lc_rs::agreement::{PrivateKey, X25519};
use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair};
use rand_core::{TryCryptoRng, TryRng};
use std::convert::Infallible;
use std::sync::LazyLock;
use zeroize::{Zeroize as _, Zeroizing};

/// Most bytes of one call of the kernel. A longer call can be interrupted.
const KERNEL_CALL_BYTES: usize = 256;

/// `N` random bytes.
///
/// # Panics
/// If the operating system returns no random bytes. Then nothing can be encrypted.
pub fn random_bytes<const N: usize>() -> [u8; N] {
    let mut bytes = [0; N];
    fill(&mut bytes);
    bytes
}

/// `length` random bytes as a secret, such as a data key.
///
/// # Panics
/// As [`random_bytes`].
pub fn random(length: usize) -> Secret {
    let mut bytes = vec![0; length];
    fill(&mut bytes);
    Secret::new(bytes)
}

/// Generates a key for one key agreement.
pub(crate) fn ephemeral_x25519_key() -> Result<PrivateKey, CryptoError> {
    let bytes = Zeroizing::new(random_bytes::<32>());
    PrivateKey::from_private_key(&X25519, &*bytes).map_err(|_| CryptoError::Malformed)
}

/// Mixes the kernel's randomness into aws-lc's generator of this thread. Precedes each operation in which aws-lc generates a secret.
///
/// aws-lc takes no generator from its caller, and has no safe function that adds entropy. But ECDSA passes a hash of its message to the
/// generator as additional input (SP 800-90A), which changes all later output. So this signs a random message.
pub(crate) fn reseed_aws_lc() {
    static SIGNER: LazyLock<EcdsaKeyPair> =
        LazyLock::new(|| EcdsaKeyPair::generate(&ECDSA_P256_SHA256_FIXED_SIGNING).expect("aws-lc generates a key"));

    let mut message = Zeroizing::new([0; 32]);
    mix_kernel_into(&mut *message);
    SIGNER.sign(&SystemRandom::new(), &*message).expect("a generated key signs");
}

fn fill(bytes: &mut [u8]) {
    // A simulation fills the bytes from its seed. In the product, `seeded` always returns `false`.
    if !faults::seeded(bytes) {
        aws_lc_rs::rand::fill(bytes).expect("the operating system gives randomness");
        mix_kernel_into(bytes);
    }
}

fn mix_kernel_into(bytes: &mut [u8]) {
    let mut buffer = [0; KERNEL_CALL_BYTES];
    for chunk in bytes.chunks_mut(KERNEL_CALL_BYTES) {
        let mask = &mut buffer[..chunk.len()];
        getrandom::fill(mask).expect("the operating system gives randomness");
        for (byte, mask_byte) in chunk.iter_mut().zip(&*mask) {
            *byte ^= mask_byte;
        }
        mask.zeroize();
    }
}

/// The same random numbers, for libraries that take a generator.
pub(crate) struct SystemRng;

impl TryRng for SystemRng {
    type Error = Infallible;

    fn try_next_u32(&mut self) -> Result<u32, Infallible> {
        Ok(u32::from_ne_bytes(random_bytes()))
    }

    fn try_next_u64(&mut self) -> Result<u64, Infallible> {
        Ok(u64::from_ne_bytes(random_bytes()))
    }

    fn try_fill_bytes(&mut self, bytes: &mut [u8]) -> Result<(), Infallible> {
        fill(bytes);
        Ok(())
    }
}

impl TryCryptoRng for SystemRng {}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn equal_output_of_aws_lc_differs_everywhere_after_the_mix() {
        let mut clones = [[7; 2 * KERNEL_CALL_BYTES + 16]; 2];
        for bytes in &mut clones {
            mix_kernel_into(bytes);
        }
        let blocks = clones.as_flattened().chunks(16);
        assert_eq!(blocks.len(), blocks.collect::<BTreeSet<_>>().len());
    }
}
