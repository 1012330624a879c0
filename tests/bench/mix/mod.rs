//! The load of the headline: 95 % reads over TLS, by several tenants with their own policies, spread over three nodes.

mod lockstep;
mod openbao;

pub(crate) use lockstep::LockstepMix;
pub(crate) use openbao::OpenBaoMix;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;

const NODES: usize = 3;
const TENANTS: usize = 4;
/// Each tenant has this many secrets, and as many parameters.
const NAMES: usize = 100;

/// The size of a mix.
#[derive(Clone, Copy)]
pub(crate) struct Size {
    pub(crate) tenants: usize,
    /// See [`NAMES`].
    pub(crate) names: usize,
}

const HEADLINE: Size = Size { tenants: TENANTS, names: NAMES };

/// The operations of twenty calls.
const SHARES: [(Operation, usize); 5] = [
    (Operation::ReadSecret, 8),
    (Operation::Encrypt, 3),
    (Operation::ReadParameter, 5),
    (Operation::Decrypt, 3),
    (Operation::WriteParameter, 1),
];

#[derive(Clone, Copy)]
enum Operation {
    ReadSecret,
    ReadParameter,
    WriteParameter,
    Encrypt,
    Decrypt,
}

/// One call, for either system.
struct Step {
    operation: Operation,
    node: usize,
    tenant: usize,
    name: usize,
}

/// Returns one cycle of the mix. It has every operation for every name of every tenant.
fn steps(Size { tenants, names }: Size) -> Vec<Step> {
    let mut steps = Vec::new();
    for block in 0..tenants * names {
        let operations = SHARES.into_iter().flat_map(|(operation, share)| std::iter::repeat_n(operation, share));
        for (slot, operation) in operations.enumerate() {
            // Consecutive calls differ in node, tenant and name.
            let node = steps.len() % NODES;
            let tenant = (block + slot) % tenants;
            let name = (block / tenants + 5 * slot) % names;
            steps.push(Step { operation, node, tenant, name });
        }
    }
    steps
}

/// Returns 256 bytes that differ for each tenant and name, so that a wrong response is noticed.
fn value(tenant: usize, name: usize) -> String {
    format!("t{tenant:03}n{name:03}").repeat(32)
}

/// Returns what a tenant encrypts, in base64.
fn plaintext(tenant: usize) -> String {
    BASE64_STANDARD.encode(value(tenant, 0))
}
