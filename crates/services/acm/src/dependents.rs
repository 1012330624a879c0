//! Finds the accounts whose certificates come from another account's private CAs.

use crate::tables;
use acmpca::dependents::Issuers;
use operation::dependents::Dependents;
use operation::{ResourceArn, ResourceType};
use state_machine::scan_lazily;

/// Adds the accounts with a certificate of the owner's `issuers`. The signature decides, so that imported and public
/// certificates count too: nobody could renew or revoke them.
pub fn add_dependents(dependents: &mut Dependents<'_>, issuers: &Issuers) {
    if issuers.is_empty() {
        return;
    }
    for row in scan_lazily(dependents.view, tables::all_certificate_rows()) {
        let (account, record) = tables::read_certificate(&row);
        if account != dependents.owner && issuers.have_issued(&record.certificate) {
            let arn = ResourceArn::new(ResourceType::Certificate, &dependents.region, &account, &record.id);
            dependents.add_account(account.as_str(), "needs the CA of", &arn);
        }
    }
}
