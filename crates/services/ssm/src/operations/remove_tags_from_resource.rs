//! RemoveTagsFromResource: removes tags from a parameter. Missing tags are ignored.
//!
//! <https://docs.aws.amazon.com/systems-manager/latest/APIReference/API_RemoveTagsFromResource.html>

use crate::tables::state::RemoveTagsCommand;
use crate::{Ssm, SsmError, tables, tags};
use operation::{Call, Conditions, tag};
use proto::ssm::v1::{RemoveTagsFromResourceRequest, RemoveTagsFromResourceResponse};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    ssm: Arc<Ssm>,
    call: Call,
    request: RemoveTagsFromResourceRequest,
) -> Result<RemoveTagsFromResourceResponse, SsmError> {
    let name = tags::resource(request.resource_type, request.resource_id.as_deref(), &call)?;
    tag::check_removable(&request.tag_keys)?;

    let conditions = |key: &str| tag::keys_condition(request.tag_keys.iter(), key);
    let decide = |view: &dyn View| {
        let permit =
            ssm.permit_parameter(view, &call, "ssm:RemoveTagsFromResource", &name, Conditions::of(&conditions))?;
        let account = call.caller.account.to_string();
        let name = name.as_str().to_owned();
        Ok((permit, RemoveTagsCommand { account, name, keys: request.tag_keys.clone() }))
    };
    ssm.change(&call, decide).await?;
    Ok(RemoveTagsFromResourceResponse {})
}

impl Command for RemoveTagsCommand {
    const KIND: u32 = kind::SSM + 5;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut parameter = tables::parameter(view, &account, &self.name).ok_or(SsmError::InvalidResourceId)?;
        let previous = parameter.tags.clone();
        parameter.tags.retain(|tag| !self.keys.contains(&tag.key));

        let mut writes = Writes::new();
        // Updates the index of parameters by tag.
        tables::update_tag_index(&mut writes, &account, &parameter.name, &previous, &parameter.tags);
        writes.put_message(tables::parameter_row(&account, &parameter.name), &parameter);
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operations::put_parameter;
    use crate::tests::{ACCOUNT, TestSsm, put_request};
    use expect_test::expect;
    use proto::ssm::v1::{ParameterType, PutParameterRequest, ResourceTypeForTagging};

    fn request(name: &str, keys: &[&str]) -> RemoveTagsFromResourceRequest {
        RemoveTagsFromResourceRequest {
            resource_type: Some(ResourceTypeForTagging::Parameter.into()),
            resource_id: Some(name.to_owned()),
            tag_keys: keys.iter().map(|key| (*key).to_owned()).collect(),
        }
    }

    #[test]
    fn tags_are_removed_by_their_keys() {
        let test = TestSsm::new();
        let tag = |key: &str| proto::ssm::v1::Tag { key: Some(key.to_owned()), value: Some("v".to_owned()) };
        let tags = ["a", "b", "c"].map(tag).to_vec();
        let put = PutParameterRequest { tags, ..put_request("/a", ParameterType::String, "x") };
        test.run(put_parameter::run, put).expect("made");

        test.run(run, request("a", &["c", "nobody", "a"])).expect("removed");
        let account = ACCOUNT.parse().expect("an account");
        let left = tables::parameter(&test.tables(), &account, "/a").expect("there").tags;
        assert_eq!(left.into_iter().map(|tag| tag.key).collect::<Vec<_>>(), ["b"]);
    }

    #[test]
    fn missing_parameters_and_other_resources_are_rejected() {
        let test = TestSsm::new();
        for name in ["/nobody", "a b", "/a:1"] {
            let fault = test.run(run, request(name, &["k"])).expect_err("rejected");
            assert_eq!((fault.code, fault.message.as_str()), ("InvalidResourceId", ""), "{name}");
        }

        let document = Some(ResourceTypeForTagging::Document.into());
        let other = RemoveTagsFromResourceRequest { resource_type: document, ..request("/a", &["k"]) };
        assert_eq!(test.run(run, other).expect_err("rejected").code, "InvalidResourceType");
    }

    #[test]
    fn the_command_is_pinned() {
        let command = RemoveTagsCommand { account: "a".to_owned(), name: "n".to_owned(), keys: vec!["k".to_owned()] };
        expect!["0a016112016e1a016b"].assert_eq(&hex::encode(prost::Message::encode_to_vec(&command)));
    }
}
