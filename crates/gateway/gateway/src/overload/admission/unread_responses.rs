//! The memory of unread responses whose slots have gone to other calls. A tenant may hold as much as is still free.

use super::Tenant;
use super::running_calls::Ticket;
use std::collections::HashMap;

/// The unread responses that have no slot. All numbers are bytes.
#[derive(Debug)]
pub(super) struct UnreadResponses {
    free: usize,
    by_tenant: HashMap<Tenant, usize>,
    by_call: HashMap<Ticket, usize>,
}

impl UnreadResponses {
    pub fn new(bytes_max: usize) -> Self {
        Self { free: bytes_max, by_tenant: HashMap::new(), by_call: HashMap::new() }
    }

    /// Counts a response. Returns false if its tenant would exceed its share.
    pub fn try_add(&mut self, tenant: &Tenant, ticket: Ticket, bytes: usize) -> bool {
        let tenant_bytes = self.by_tenant.get(tenant).copied().unwrap_or(0) + bytes;
        if tenant_bytes > self.free {
            return false;
        }

        self.free -= bytes;
        self.by_tenant.insert(tenant.clone(), tenant_bytes);
        self.by_call.insert(ticket, bytes);
        true
    }

    /// Frees the memory of a response. Returns false if it is not counted here.
    pub fn remove(&mut self, tenant: &Tenant, ticket: Ticket) -> bool {
        let Some(bytes) = self.by_call.remove(&ticket) else { return false };
        self.free += bytes;

        let tenant_bytes = self.by_tenant.get_mut(tenant).expect("a response is counted for its tenant");
        *tenant_bytes -= bytes;
        if *tenant_bytes == 0 {
            self.by_tenant.remove(tenant);
        }
        true
    }
}
