//! What certificates need from the network: ACME, approval by e-mail, revocation lists and OCSP.

pub(crate) mod acme;
pub(crate) mod domain_approval_page;
pub(crate) mod revocation_port;
