//! Finds resources that have neither a name nor an alias, by a stored ARN. A stack that the cluster manages stores the
//! ARN itself. `lockstep apply` stores it in an SSM parameter, whose name these functions take.

use super::text;
use crate::Account;
use anyhow::Result;
use serde_json::json;
use template::Wanted;

/// Returns the ARN of a resource. `None` if it was not created yet.
pub(super) async fn read(account: &Account, wanted: &Wanted<'_>, name: &str) -> Result<Option<String>> {
    if wanted.is_managed {
        return Ok(wanted.id.clone());
    }
    let response = account.find("ssm", "GetParameter", json!({ "Name": name })).await?;
    Ok(response.map(|response| text(&response["Parameter"]["Value"])))
}

/// Notes the ARN of a new resource.
pub(super) async fn write(account: &Account, wanted: &Wanted<'_>, name: &str, arn: &str) -> Result<()> {
    account.note_created(super::attributes(&["Ref"], arn));
    if !wanted.is_managed {
        account
            .call("ssm", "PutParameter", json!({ "Name": name, "Type": "String", "Value": arn, "Overwrite": true }))
            .await?;
    }
    Ok(())
}
