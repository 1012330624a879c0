//! The load of the headline: 95 % reads over TLS, by several tenants with their own policies, spread over three nodes.

mod lockstep;
mod openbao;

pub(crate) use lockstep::LockstepMix;
pub(crate) use openbao::OpenBaoMix;

use load_generator::mix::{NAMES, Size};

const NODES: usize = 3;
const TENANTS: usize = 4;
const HEADLINE: Size = Size { tenants: TENANTS, names: NAMES };
