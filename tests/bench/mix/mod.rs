//! The load of the headline: 95 % reads over TLS, by several tenants with their own policies, spread over three nodes.

mod lockstep;
mod openbao;

pub(crate) use lockstep::LockstepMix;
pub(crate) use openbao::OpenBaoMix;

pub(crate) use load_generator::mix::Size;

use load_generator::mix::NAMES;

const NODES: usize = 3;
const TENANTS: usize = 4;
pub(crate) const HEADLINE: Size = Size { tenants: TENANTS, names: NAMES };
