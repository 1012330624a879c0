//! AddTagsToResource: adds tags to a parameter, or replaces the values of existing ones.
//!
//! <https://docs.aws.amazon.com/systems-manager/latest/APIReference/API_AddTagsToResource.html>

use crate::tables::state::AddTagsCommand;
use crate::{Ssm, SsmError, tables, tags};
use operation::{Call, Conditions, tag};
use proto::ssm::v1::{AddTagsToResourceRequest, AddTagsToResourceResponse};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    ssm: Arc<Ssm>,
    call: Call,
    request: AddTagsToResourceRequest,
) -> Result<AddTagsToResourceResponse, SsmError> {
    let name = tags::resource(request.resource_type, request.resource_id.as_deref(), &call)?;
    let tags = tag::parse(request.tags)?;

    let conditions = |key: &str| tag::condition(&tags, key);
    let decide = |view: &dyn View| {
        let permit = ssm.permit_parameter(view, &call, "ssm:AddTagsToResource", &name, Conditions::of(&conditions))?;
        let account = call.caller.account.to_string();
        let name = name.as_str().to_owned();
        Ok((permit, AddTagsCommand { account, name, tags: tags.clone() }))
    };
    ssm.change(&call, decide).await?;
    Ok(AddTagsToResourceResponse {})
}

impl Command for AddTagsCommand {
    const KIND: u32 = kind::SSM + 4;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut parameter = tables::parameter(view, &account, &self.name).ok_or(SsmError::InvalidResourceId)?;
        let previous = parameter.tags.clone();
        tag::add(&mut parameter.tags, self.tags).map_err(SsmError::from)?;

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
    use crate::operations::list_tags_for_resource;
    use crate::tests::TestSsm;
    use expect_test::{Expect, expect};
    use operation::Tag;
    use proto::ssm::v1::{ListTagsForResourceRequest, ParameterType, ResourceTypeForTagging};

    fn request(name: &str, tags: &[(&str, &str)]) -> AddTagsToResourceRequest {
        let tag = |(key, value): &(&str, &str)| proto::ssm::v1::Tag {
            key: Some((*key).to_owned()),
            value: Some((*value).to_owned()),
        };
        AddTagsToResourceRequest {
            resource_type: Some(ResourceTypeForTagging::Parameter.into()),
            resource_id: Some(name.to_owned()),
            tags: tags.iter().map(tag).collect(),
        }
    }

    fn listed(test: &TestSsm, name: &str) -> String {
        let request = ListTagsForResourceRequest {
            resource_type: Some(ResourceTypeForTagging::Parameter.into()),
            resource_id: Some(name.to_owned()),
        };
        let tags = test.run(list_tags_for_resource::run, request).expect("listed").tag_list;
        tags.iter().map(|tag| format!("{}={}", tag.key(), tag.value())).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn tags_are_added_and_changed() {
        let test = TestSsm::new();
        test.put("/a", ParameterType::String, "x");
        assert_eq!(listed(&test, "/a"), "");
        test.run(run, request("a", &[("team", "core"), ("env", "dev")])).expect("added");
        test.run(run, request("/a", &[("env", "prod"), ("cost", "")])).expect("changed");
        assert_eq!(listed(&test, "a"), "team=core env=prod cost=");
        test.put("/a", ParameterType::String, "y");
        assert_eq!(listed(&test, "/a"), "team=core env=prod cost=", "a new version leaves them");
    }

    #[test]
    fn errors_match_aws_and_change_nothing() {
        let test = TestSsm::new();
        test.put("/a", ParameterType::String, "x");
        // One tag below the limit of 50.
        let many: Vec<String> = (0..49).map(|n| n.to_string()).collect();
        let many: Vec<(&str, &str)> = many.iter().map(|key| (key.as_str(), "v")).collect();
        test.run(run, request("/a", &many)).expect("there is room for one more");

        let before = listed(&test, "/a");
        let check = |request, expected: Expect| {
            expected.assert_eq(&test.response(run, request));
            assert_eq!(listed(&test, "/a"), before);
        };

        check(request("/nobody", &[("k", "v")]), expect!["InvalidResourceId: "]);
        check(request("a b", &[("k", "v")]), expect!["InvalidResourceId: "]);
        check(
            request("/a", &[("x", "v"), ("y", "v")]),
            expect!["TooManyTagsError: The number of tags exceeds the maximum of 50."],
        );
        check(
            request("/a", &[("aws:x", "v")]),
            expect!["ValidationException: Tag keys can't begin with aws:, which is reserved."],
        );
        let document = Some(ResourceTypeForTagging::Document.into());
        check(
            AddTagsToResourceRequest { resource_type: document, ..request("/a", &[("k", "v")]) },
            expect!["InvalidResourceType: "],
        );
    }

    #[test]
    fn the_command_is_pinned() {
        let tags = vec![Tag { key: "k".to_owned(), value: "v".to_owned() }];
        let command = AddTagsCommand { account: "a".to_owned(), name: "n".to_owned(), tags };
        expect!["0a016112016e1a060a016b120176"].assert_eq(&hex::encode(prost::Message::encode_to_vec(&command)));
    }
}
