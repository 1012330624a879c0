//! What the commands give to the crate `access-grants`: the caller's account, and their options in its terms.

use crate::args::{self, AccessChange, Caller};
use access_grants::{Account, Grant, Grantee, Permission};
use anyhow::Result;
use client::Client;
use std::collections::BTreeSet;
use std::sync::Arc;

/// The caller's account, and the client that reaches it.
pub(super) struct Connection {
    pub client: Client,
    pub account: Account,
}

impl Connection {
    pub async fn of(caller: &Caller) -> Result<Self> {
        let client = caller.client()?;
        let account = Account::of(Arc::new(client.clone())).await?;
        Ok(Self { client, account })
    }
}

/// Parses `--read` and `--write`, and drops duplicates.
pub(super) fn grants(change: &AccessChange) -> Result<BTreeSet<Grant>> {
    let reads = change.read.iter().map(|path| Grant::parse(path, Permission::Read, "--read"));
    let writes = change.write.iter().map(|path| Grant::parse(path, Permission::Write, "--write"));
    reads.chain(writes).collect()
}

pub(super) fn grantee(options: &args::Grantee) -> Grantee {
    Grantee {
        user: options.user.clone(),
        role: options.role.clone(),
        sso_group: options.sso_group.clone(),
        service_account: options.service_account.clone(),
        github: options.github.clone(),
        provider: options.provider.clone(),
        claim: options.claim.clone(),
        branch: options.branch.clone(),
        environment: options.environment.clone(),
    }
}
