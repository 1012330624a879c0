//! AWS's model of the messages of cloudformation.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::cloudformation::v1;
use crate::constraints::{ANY_NUMBER, ANY_TEXT, Length, Number, Text};
use crate::enumeration::Enumeration;
use crate::model::{Kind, Member, Message, Model};

static CHANGE_SET_NAME: Text = Text::matching("[a-zA-Z][-a-zA-Z0-9]*", "[a-zA-Z][-a-zA-Z0-9]*").min(1).max(128);
static CHANGE_SET_NAME_OR_ID: Text =
    Text::matching("[a-zA-Z][-a-zA-Z0-9]*|arn:[-a-zA-Z0-9:/]*", "[a-zA-Z][-a-zA-Z0-9]*|arn:[-a-zA-Z0-9:/]*")
        .min(1)
        .max(1600);
static CLIENT_REQUEST_TOKEN: Text =
    Text::matching("[a-zA-Z0-9][-a-zA-Z0-9]*", "[a-zA-Z0-9][-a-zA-Z0-9]*").min(1).max(128);
static CLIENT_TOKEN: Text = Text::any().min(1).max(128);
static DESCRIPTION: Text = Text::any().min(1).max(1024);
static MONITORING_TIME_IN_MINUTES: Number = Number::any().min(0).max(180);
static NEXT_TOKEN: Text = Text::any().min(1).max(1024);
static RESOURCE_IDENTIFIER_PROPERTY_KEY: Text = Text::any().min(1).max(2048);
static RESOURCE_IDENTIFIER_PROPERTY_VALUE: Text = Text::any().min(1).max(2048);
static RESOURCE_TO_SKIP: Text = Text::matching(
    "[a-zA-Z0-9]+|[a-zA-Z][-a-zA-Z0-9]*\\.[a-zA-Z0-9]+",
    "[a-zA-Z0-9]+|[a-zA-Z][-a-zA-Z0-9]*\\.[a-zA-Z0-9]+",
);
static RESOURCE_TYPE: Text = Text::any().min(1).max(256);
static ROLE_ARN: Text = Text::any().min(20).max(2048);
static STACK_NAME_OR_ID: Text = Text::matching(
    "([a-zA-Z][-a-zA-Z0-9]*)|(arn:\\b(aws|aws-us-gov|aws-cn)\\b:[-a-zA-Z0-9:/._+]*)",
    "([a-zA-Z][-a-zA-Z0-9]*)|(arn:\\b(aws|aws-us-gov|aws-cn)\\b:[-a-zA-Z0-9:/._+]*)",
)
.min(1);
static STACK_POLICY_BODY: Text = Text::any().min(1).max(16384);
static STACK_POLICY_DURING_UPDATE_BODY: Text = Text::any().min(1).max(16384);
static STACK_POLICY_DURING_UPDATE_URL: Text = Text::any().min(1).max(5120);
static STACK_POLICY_URL: Text = Text::any().min(1).max(5120);
static STACK_SET_NAME_OR_ID: Text = Text::matching(
    "[a-zA-Z][-a-zA-Z0-9]*(?::[a-zA-Z0-9]{8}-[a-zA-Z0-9]{4}-[a-zA-Z0-9]{4}-[a-zA-Z0-9]{4}-[a-zA-Z0-9]{12})?",
    "[a-zA-Z][-a-zA-Z0-9]*(?::[a-zA-Z0-9]{8}-[a-zA-Z0-9]{4}-[a-zA-Z0-9]{4}-[a-zA-Z0-9]{4}-[a-zA-Z0-9]{12})?",
);
static TAG_KEY: Text = Text::any().min(1).max(128);
static TAG_VALUE: Text = Text::any().min(1).max(256);
static TEMPLATE_BODY: Text = Text::any().min(1);
static TEMPLATE_URL: Text = Text::any().min(1).max(5120);
static TIMEOUT_MINUTES: Number = Number::any().min(1);

static CANCEL_UPDATE_STACK_REQUEST: Message = Message {
    members: &[
        Member::one("StackName", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::one("ClientRequestToken", 2, Kind::Text(&CLIENT_REQUEST_TOKEN)),
    ],
};
impl Model for v1::CancelUpdateStackRequest {
    const MODEL: &'static Message = &CANCEL_UPDATE_STACK_REQUEST;
}

static CANCEL_UPDATE_STACK_RESPONSE: Message = Message { members: &[] };
impl Model for v1::CancelUpdateStackResponse {
    const MODEL: &'static Message = &CANCEL_UPDATE_STACK_RESPONSE;
}

static CONTINUE_UPDATE_ROLLBACK_REQUEST: Message = Message {
    members: &[
        Member::one("StackName", 1, Kind::Text(&STACK_NAME_OR_ID)).required(),
        Member::one("RoleARN", 2, Kind::Text(&ROLE_ARN)),
        Member::list("ResourcesToSkip", 3, Kind::Text(&RESOURCE_TO_SKIP), Length::any()),
        Member::one("ClientRequestToken", 4, Kind::Text(&CLIENT_REQUEST_TOKEN)),
        Member::one("ForceRollback", 5, Kind::Truth),
    ],
};
impl Model for v1::ContinueUpdateRollbackRequest {
    const MODEL: &'static Message = &CONTINUE_UPDATE_ROLLBACK_REQUEST;
}

static CONTINUE_UPDATE_ROLLBACK_RESPONSE: Message = Message { members: &[] };
impl Model for v1::ContinueUpdateRollbackResponse {
    const MODEL: &'static Message = &CONTINUE_UPDATE_ROLLBACK_RESPONSE;
}

static CREATE_CHANGE_SET_REQUEST: Message = Message {
    members: &[
        Member::one("StackName", 1, Kind::Text(&STACK_NAME_OR_ID)).required(),
        Member::one("TemplateBody", 2, Kind::Text(&TEMPLATE_BODY)).hidden(),
        Member::one("TemplateURL", 3, Kind::Text(&TEMPLATE_URL)),
        Member::one("UsePreviousTemplate", 4, Kind::Truth),
        Member::list("Parameters", 5, Kind::Structure(&PARAMETER), Length::any()),
        Member::list("Capabilities", 6, Kind::Enumeration(v1::Capability::NAMES), Length::any()),
        Member::list("ResourceTypes", 7, Kind::Text(&RESOURCE_TYPE), Length::any()),
        Member::one("RoleARN", 8, Kind::Text(&ROLE_ARN)),
        Member::one("RollbackConfiguration", 9, Kind::Structure(&ROLLBACK_CONFIGURATION)),
        Member::list("NotificationARNs", 10, Kind::Text(&ANY_TEXT), Length::any().max(5)),
        Member::list("Tags", 11, Kind::Structure(&TAG), Length::any().max(50)).noting_empty(),
        Member::one("ChangeSetName", 12, Kind::Text(&CHANGE_SET_NAME)).required(),
        Member::one("ClientToken", 13, Kind::Text(&CLIENT_TOKEN)).hidden(),
        Member::one("Description", 14, Kind::Text(&DESCRIPTION)),
        Member::one("ChangeSetType", 15, Kind::Enumeration(v1::ChangeSetType::NAMES)),
        Member::list("ResourcesToImport", 16, Kind::Structure(&RESOURCE_TO_IMPORT), Length::any().max(200)),
        Member::one("IncludeNestedStacks", 17, Kind::Truth),
        Member::one("OnStackFailure", 18, Kind::Enumeration(v1::OnStackFailure::NAMES)),
        Member::one("ImportExistingResources", 19, Kind::Truth),
        Member::one("DeploymentMode", 20, Kind::Enumeration(v1::DeploymentMode::NAMES)),
        Member::one("DeploymentConfig", 21, Kind::Structure(&DEPLOYMENT_CONFIG)),
        Member::one("DisableValidation", 22, Kind::Truth),
    ],
};
impl Model for v1::CreateChangeSetRequest {
    const MODEL: &'static Message = &CREATE_CHANGE_SET_REQUEST;
}

static CREATE_CHANGE_SET_RESPONSE: Message = Message {
    members: &[Member::one("Id", 1, Kind::Text(&ANY_TEXT)), Member::one("StackId", 2, Kind::Text(&ANY_TEXT))],
};
impl Model for v1::CreateChangeSetResponse {
    const MODEL: &'static Message = &CREATE_CHANGE_SET_RESPONSE;
}

static CREATE_STACK_REQUEST: Message = Message {
    members: &[
        Member::one("StackName", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::one("TemplateBody", 2, Kind::Text(&TEMPLATE_BODY)).hidden(),
        Member::one("TemplateURL", 3, Kind::Text(&TEMPLATE_URL)),
        Member::list("Parameters", 4, Kind::Structure(&PARAMETER), Length::any()),
        Member::one("DisableRollback", 5, Kind::Truth),
        Member::one("RollbackConfiguration", 6, Kind::Structure(&ROLLBACK_CONFIGURATION)),
        Member::one("TimeoutInMinutes", 7, Kind::Integer(&TIMEOUT_MINUTES)),
        Member::list("NotificationARNs", 8, Kind::Text(&ANY_TEXT), Length::any().max(5)),
        Member::list("Capabilities", 9, Kind::Enumeration(v1::Capability::NAMES), Length::any()),
        Member::list("ResourceTypes", 10, Kind::Text(&RESOURCE_TYPE), Length::any()),
        Member::one("RoleARN", 11, Kind::Text(&ROLE_ARN)),
        Member::one("OnFailure", 12, Kind::Enumeration(v1::OnFailure::NAMES)),
        Member::one("StackPolicyBody", 13, Kind::Text(&STACK_POLICY_BODY)),
        Member::one("StackPolicyURL", 14, Kind::Text(&STACK_POLICY_URL)),
        Member::list("Tags", 15, Kind::Structure(&TAG), Length::any().max(50)),
        Member::one("ClientRequestToken", 16, Kind::Text(&CLIENT_REQUEST_TOKEN)),
        Member::one("EnableTerminationProtection", 17, Kind::Truth),
        Member::one("RetainExceptOnCreate", 18, Kind::Truth),
        Member::one("DeploymentConfig", 19, Kind::Structure(&DEPLOYMENT_CONFIG)),
        Member::one("DisableValidation", 20, Kind::Truth),
    ],
};
impl Model for v1::CreateStackRequest {
    const MODEL: &'static Message = &CREATE_STACK_REQUEST;
}

static CREATE_STACK_RESPONSE: Message = Message {
    members: &[Member::one("StackId", 1, Kind::Text(&ANY_TEXT)), Member::one("OperationId", 2, Kind::Text(&ANY_TEXT))],
};
impl Model for v1::CreateStackResponse {
    const MODEL: &'static Message = &CREATE_STACK_RESPONSE;
}

static DELETE_CHANGE_SET_REQUEST: Message = Message {
    members: &[
        Member::one("ChangeSetName", 1, Kind::Text(&CHANGE_SET_NAME_OR_ID)).required(),
        Member::one("StackName", 2, Kind::Text(&STACK_NAME_OR_ID)),
    ],
};
impl Model for v1::DeleteChangeSetRequest {
    const MODEL: &'static Message = &DELETE_CHANGE_SET_REQUEST;
}

static DELETE_CHANGE_SET_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteChangeSetResponse {
    const MODEL: &'static Message = &DELETE_CHANGE_SET_RESPONSE;
}

static DELETE_STACK_REQUEST: Message = Message {
    members: &[
        Member::one("StackName", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::list("RetainResources", 2, Kind::Text(&ANY_TEXT), Length::any()),
        Member::one("RoleARN", 3, Kind::Text(&ROLE_ARN)),
        Member::one("ClientRequestToken", 4, Kind::Text(&CLIENT_REQUEST_TOKEN)),
        Member::one("DeletionMode", 5, Kind::Enumeration(v1::DeletionMode::NAMES)),
        Member::one("DeploymentConfig", 6, Kind::Structure(&DEPLOYMENT_CONFIG)),
    ],
};
impl Model for v1::DeleteStackRequest {
    const MODEL: &'static Message = &DELETE_STACK_REQUEST;
}

static DELETE_STACK_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteStackResponse {
    const MODEL: &'static Message = &DELETE_STACK_RESPONSE;
}

static DESCRIBE_CHANGE_SET_REQUEST: Message = Message {
    members: &[
        Member::one("ChangeSetName", 1, Kind::Text(&CHANGE_SET_NAME_OR_ID)).required(),
        Member::one("StackName", 2, Kind::Text(&STACK_NAME_OR_ID)),
        Member::one("NextToken", 3, Kind::Text(&NEXT_TOKEN)).hidden(),
        Member::one("IncludePropertyValues", 4, Kind::Truth),
    ],
};
impl Model for v1::DescribeChangeSetRequest {
    const MODEL: &'static Message = &DESCRIBE_CHANGE_SET_REQUEST;
}

static DESCRIBE_CHANGE_SET_RESPONSE: Message = Message {
    members: &[
        Member::one("ChangeSetName", 1, Kind::Text(&ANY_TEXT)),
        Member::one("ChangeSetId", 2, Kind::Text(&ANY_TEXT)),
        Member::one("StackId", 3, Kind::Text(&ANY_TEXT)),
        Member::one("StackName", 4, Kind::Text(&ANY_TEXT)),
        Member::one("Description", 5, Kind::Text(&ANY_TEXT)),
        Member::list("Parameters", 6, Kind::Structure(&PARAMETER), Length::any()),
        Member::one("CreationTime", 7, Kind::Time),
        Member::one("ExecutionStatus", 8, Kind::Enumeration(v1::ExecutionStatus::NAMES)),
        Member::one("Status", 9, Kind::Enumeration(v1::ChangeSetStatus::NAMES)),
        Member::one("StatusReason", 10, Kind::Text(&ANY_TEXT)),
        Member::one("StackDriftStatus", 11, Kind::Enumeration(v1::StackDriftStatus::NAMES)),
        Member::list("NotificationARNs", 12, Kind::Text(&ANY_TEXT), Length::any()),
        Member::one("RollbackConfiguration", 13, Kind::Structure(&ROLLBACK_CONFIGURATION)),
        Member::list("Capabilities", 14, Kind::Enumeration(v1::Capability::NAMES), Length::any()),
        Member::list("Tags", 15, Kind::Structure(&TAG), Length::any()),
        Member::list("Changes", 16, Kind::Structure(&CHANGE), Length::any()).written_empty(),
        Member::one("NextToken", 17, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("IncludeNestedStacks", 18, Kind::Truth),
        Member::one("ParentChangeSetId", 19, Kind::Text(&ANY_TEXT)),
        Member::one("RootChangeSetId", 20, Kind::Text(&ANY_TEXT)),
        Member::one("OnStackFailure", 21, Kind::Enumeration(v1::OnStackFailure::NAMES)),
        Member::one("ImportExistingResources", 22, Kind::Truth),
        Member::one("DeploymentMode", 23, Kind::Enumeration(v1::DeploymentMode::NAMES)),
        Member::one("DeploymentConfig", 24, Kind::Structure(&DEPLOYMENT_CONFIG)),
    ],
};
impl Model for v1::DescribeChangeSetResponse {
    const MODEL: &'static Message = &DESCRIBE_CHANGE_SET_RESPONSE;
}

static DESCRIBE_STACK_EVENTS_REQUEST: Message = Message {
    members: &[
        Member::one("StackName", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::one("NextToken", 2, Kind::Text(&NEXT_TOKEN)).hidden(),
    ],
};
impl Model for v1::DescribeStackEventsRequest {
    const MODEL: &'static Message = &DESCRIBE_STACK_EVENTS_REQUEST;
}

static DESCRIBE_STACK_EVENTS_RESPONSE: Message = Message {
    members: &[
        Member::list("StackEvents", 1, Kind::Structure(&STACK_EVENT), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::DescribeStackEventsResponse {
    const MODEL: &'static Message = &DESCRIBE_STACK_EVENTS_RESPONSE;
}

static DESCRIBE_STACK_RESOURCE_REQUEST: Message = Message {
    members: &[
        Member::one("StackName", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::one("LogicalResourceId", 2, Kind::Text(&ANY_TEXT)).required(),
    ],
};
impl Model for v1::DescribeStackResourceRequest {
    const MODEL: &'static Message = &DESCRIBE_STACK_RESOURCE_REQUEST;
}

static DESCRIBE_STACK_RESOURCE_RESPONSE: Message =
    Message { members: &[Member::one("StackResourceDetail", 1, Kind::Structure(&STACK_RESOURCE_DETAIL))] };
impl Model for v1::DescribeStackResourceResponse {
    const MODEL: &'static Message = &DESCRIBE_STACK_RESOURCE_RESPONSE;
}

static DESCRIBE_STACK_RESOURCES_REQUEST: Message = Message {
    members: &[
        Member::one("StackName", 1, Kind::Text(&ANY_TEXT)),
        Member::one("LogicalResourceId", 2, Kind::Text(&ANY_TEXT)),
        Member::one("PhysicalResourceId", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::DescribeStackResourcesRequest {
    const MODEL: &'static Message = &DESCRIBE_STACK_RESOURCES_REQUEST;
}

static DESCRIBE_STACK_RESOURCES_RESPONSE: Message = Message {
    members: &[Member::list("StackResources", 1, Kind::Structure(&STACK_RESOURCE), Length::any()).written_empty()],
};
impl Model for v1::DescribeStackResourcesResponse {
    const MODEL: &'static Message = &DESCRIBE_STACK_RESOURCES_RESPONSE;
}

static DESCRIBE_STACKS_REQUEST: Message = Message {
    members: &[
        Member::one("StackName", 1, Kind::Text(&ANY_TEXT)),
        Member::one("NextToken", 2, Kind::Text(&NEXT_TOKEN)).hidden(),
    ],
};
impl Model for v1::DescribeStacksRequest {
    const MODEL: &'static Message = &DESCRIBE_STACKS_REQUEST;
}

static DESCRIBE_STACKS_RESPONSE: Message = Message {
    members: &[
        Member::list("Stacks", 1, Kind::Structure(&STACK), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::DescribeStacksResponse {
    const MODEL: &'static Message = &DESCRIBE_STACKS_RESPONSE;
}

static EXECUTE_CHANGE_SET_REQUEST: Message = Message {
    members: &[
        Member::one("ChangeSetName", 1, Kind::Text(&CHANGE_SET_NAME_OR_ID)).required(),
        Member::one("StackName", 2, Kind::Text(&STACK_NAME_OR_ID)),
        Member::one("ClientRequestToken", 3, Kind::Text(&CLIENT_REQUEST_TOKEN)),
        Member::one("DisableRollback", 4, Kind::Truth),
        Member::one("RetainExceptOnCreate", 5, Kind::Truth),
    ],
};
impl Model for v1::ExecuteChangeSetRequest {
    const MODEL: &'static Message = &EXECUTE_CHANGE_SET_REQUEST;
}

static EXECUTE_CHANGE_SET_RESPONSE: Message = Message { members: &[] };
impl Model for v1::ExecuteChangeSetResponse {
    const MODEL: &'static Message = &EXECUTE_CHANGE_SET_RESPONSE;
}

static GET_TEMPLATE_REQUEST: Message = Message {
    members: &[
        Member::one("StackName", 1, Kind::Text(&ANY_TEXT)),
        Member::one("ChangeSetName", 2, Kind::Text(&CHANGE_SET_NAME_OR_ID)),
        Member::one("TemplateStage", 3, Kind::Enumeration(v1::TemplateStage::NAMES)),
    ],
};
impl Model for v1::GetTemplateRequest {
    const MODEL: &'static Message = &GET_TEMPLATE_REQUEST;
}

static GET_TEMPLATE_RESPONSE: Message = Message {
    members: &[
        Member::one("TemplateBody", 1, Kind::Text(&ANY_TEXT)).hidden(),
        Member::list("StagesAvailable", 2, Kind::Enumeration(v1::TemplateStage::NAMES), Length::any()),
    ],
};
impl Model for v1::GetTemplateResponse {
    const MODEL: &'static Message = &GET_TEMPLATE_RESPONSE;
}

static GET_TEMPLATE_SUMMARY_REQUEST: Message = Message {
    members: &[
        Member::one("TemplateBody", 1, Kind::Text(&TEMPLATE_BODY)).hidden(),
        Member::one("TemplateURL", 2, Kind::Text(&TEMPLATE_URL)),
        Member::one("StackName", 3, Kind::Text(&STACK_NAME_OR_ID)),
        Member::one("StackSetName", 4, Kind::Text(&STACK_SET_NAME_OR_ID)),
        Member::one("CallAs", 5, Kind::Enumeration(v1::CallAs::NAMES)),
        Member::one("TemplateSummaryConfig", 6, Kind::Structure(&TEMPLATE_SUMMARY_CONFIG)),
    ],
};
impl Model for v1::GetTemplateSummaryRequest {
    const MODEL: &'static Message = &GET_TEMPLATE_SUMMARY_REQUEST;
}

static GET_TEMPLATE_SUMMARY_RESPONSE: Message = Message {
    members: &[
        Member::list("Parameters", 1, Kind::Structure(&PARAMETER_DECLARATION), Length::any()).written_empty(),
        Member::one("Description", 2, Kind::Text(&ANY_TEXT)),
        Member::list("Capabilities", 3, Kind::Enumeration(v1::Capability::NAMES), Length::any()),
        Member::one("CapabilitiesReason", 4, Kind::Text(&ANY_TEXT)),
        Member::list("ResourceTypes", 5, Kind::Text(&ANY_TEXT), Length::any()),
        Member::one("Version", 6, Kind::Text(&ANY_TEXT)),
        Member::one("Metadata", 7, Kind::Text(&ANY_TEXT)),
        Member::list("DeclaredTransforms", 8, Kind::Text(&ANY_TEXT), Length::any()),
        Member::list("ResourceIdentifierSummaries", 9, Kind::Structure(&RESOURCE_IDENTIFIER_SUMMARY), Length::any()),
        Member::one("Warnings", 10, Kind::Structure(&WARNINGS)),
    ],
};
impl Model for v1::GetTemplateSummaryResponse {
    const MODEL: &'static Message = &GET_TEMPLATE_SUMMARY_RESPONSE;
}

static LIST_CHANGE_SETS_REQUEST: Message = Message {
    members: &[
        Member::one("StackName", 1, Kind::Text(&STACK_NAME_OR_ID)).required(),
        Member::one("NextToken", 2, Kind::Text(&NEXT_TOKEN)).hidden(),
    ],
};
impl Model for v1::ListChangeSetsRequest {
    const MODEL: &'static Message = &LIST_CHANGE_SETS_REQUEST;
}

static LIST_CHANGE_SETS_RESPONSE: Message = Message {
    members: &[
        Member::list("Summaries", 1, Kind::Structure(&CHANGE_SET_SUMMARY), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListChangeSetsResponse {
    const MODEL: &'static Message = &LIST_CHANGE_SETS_RESPONSE;
}

static LIST_EXPORTS_REQUEST: Message =
    Message { members: &[Member::one("NextToken", 1, Kind::Text(&NEXT_TOKEN)).hidden()] };
impl Model for v1::ListExportsRequest {
    const MODEL: &'static Message = &LIST_EXPORTS_REQUEST;
}

static LIST_EXPORTS_RESPONSE: Message = Message {
    members: &[
        Member::list("Exports", 1, Kind::Structure(&EXPORT), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListExportsResponse {
    const MODEL: &'static Message = &LIST_EXPORTS_RESPONSE;
}

static LIST_IMPORTS_REQUEST: Message = Message {
    members: &[
        Member::one("ExportName", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::one("NextToken", 2, Kind::Text(&NEXT_TOKEN)).hidden(),
    ],
};
impl Model for v1::ListImportsRequest {
    const MODEL: &'static Message = &LIST_IMPORTS_REQUEST;
}

static LIST_IMPORTS_RESPONSE: Message = Message {
    members: &[
        Member::list("Imports", 1, Kind::Text(&ANY_TEXT), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListImportsResponse {
    const MODEL: &'static Message = &LIST_IMPORTS_RESPONSE;
}

static LIST_STACK_RESOURCES_REQUEST: Message = Message {
    members: &[
        Member::one("StackName", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::one("NextToken", 2, Kind::Text(&NEXT_TOKEN)).hidden(),
    ],
};
impl Model for v1::ListStackResourcesRequest {
    const MODEL: &'static Message = &LIST_STACK_RESOURCES_REQUEST;
}

static LIST_STACK_RESOURCES_RESPONSE: Message = Message {
    members: &[
        Member::list("StackResourceSummaries", 1, Kind::Structure(&STACK_RESOURCE_SUMMARY), Length::any())
            .written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListStackResourcesResponse {
    const MODEL: &'static Message = &LIST_STACK_RESOURCES_RESPONSE;
}

static LIST_STACKS_REQUEST: Message = Message {
    members: &[
        Member::one("NextToken", 1, Kind::Text(&NEXT_TOKEN)).hidden(),
        Member::list("StackStatusFilter", 2, Kind::Enumeration(v1::StackStatus::NAMES), Length::any()),
    ],
};
impl Model for v1::ListStacksRequest {
    const MODEL: &'static Message = &LIST_STACKS_REQUEST;
}

static LIST_STACKS_RESPONSE: Message = Message {
    members: &[
        Member::list("StackSummaries", 1, Kind::Structure(&STACK_SUMMARY), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListStacksResponse {
    const MODEL: &'static Message = &LIST_STACKS_RESPONSE;
}

static ROLLBACK_STACK_REQUEST: Message = Message {
    members: &[
        Member::one("StackName", 1, Kind::Text(&STACK_NAME_OR_ID)).required(),
        Member::one("RoleARN", 2, Kind::Text(&ROLE_ARN)),
        Member::one("ClientRequestToken", 3, Kind::Text(&CLIENT_REQUEST_TOKEN)),
        Member::one("RetainExceptOnCreate", 4, Kind::Truth),
        Member::one("DeploymentConfig", 5, Kind::Structure(&DEPLOYMENT_CONFIG)),
    ],
};
impl Model for v1::RollbackStackRequest {
    const MODEL: &'static Message = &ROLLBACK_STACK_REQUEST;
}

static ROLLBACK_STACK_RESPONSE: Message = Message {
    members: &[Member::one("StackId", 1, Kind::Text(&ANY_TEXT)), Member::one("OperationId", 2, Kind::Text(&ANY_TEXT))],
};
impl Model for v1::RollbackStackResponse {
    const MODEL: &'static Message = &ROLLBACK_STACK_RESPONSE;
}

static UPDATE_STACK_REQUEST: Message = Message {
    members: &[
        Member::one("StackName", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::one("TemplateBody", 2, Kind::Text(&TEMPLATE_BODY)).hidden(),
        Member::one("TemplateURL", 3, Kind::Text(&TEMPLATE_URL)),
        Member::one("UsePreviousTemplate", 4, Kind::Truth),
        Member::one("StackPolicyDuringUpdateBody", 5, Kind::Text(&STACK_POLICY_DURING_UPDATE_BODY)),
        Member::one("StackPolicyDuringUpdateURL", 6, Kind::Text(&STACK_POLICY_DURING_UPDATE_URL)),
        Member::list("Parameters", 7, Kind::Structure(&PARAMETER), Length::any()),
        Member::list("Capabilities", 8, Kind::Enumeration(v1::Capability::NAMES), Length::any()),
        Member::list("ResourceTypes", 9, Kind::Text(&RESOURCE_TYPE), Length::any()),
        Member::one("RoleARN", 10, Kind::Text(&ROLE_ARN)),
        Member::one("RollbackConfiguration", 11, Kind::Structure(&ROLLBACK_CONFIGURATION)),
        Member::one("StackPolicyBody", 12, Kind::Text(&STACK_POLICY_BODY)),
        Member::one("StackPolicyURL", 13, Kind::Text(&STACK_POLICY_URL)),
        Member::list("NotificationARNs", 14, Kind::Text(&ANY_TEXT), Length::any().max(5)),
        Member::list("Tags", 15, Kind::Structure(&TAG), Length::any().max(50)).noting_empty(),
        Member::one("DisableRollback", 16, Kind::Truth),
        Member::one("ClientRequestToken", 17, Kind::Text(&CLIENT_REQUEST_TOKEN)),
        Member::one("RetainExceptOnCreate", 18, Kind::Truth),
        Member::one("DeploymentConfig", 19, Kind::Structure(&DEPLOYMENT_CONFIG)),
        Member::one("DisableValidation", 20, Kind::Truth),
    ],
};
impl Model for v1::UpdateStackRequest {
    const MODEL: &'static Message = &UPDATE_STACK_REQUEST;
}

static UPDATE_STACK_RESPONSE: Message = Message {
    members: &[Member::one("StackId", 1, Kind::Text(&ANY_TEXT)), Member::one("OperationId", 2, Kind::Text(&ANY_TEXT))],
};
impl Model for v1::UpdateStackResponse {
    const MODEL: &'static Message = &UPDATE_STACK_RESPONSE;
}

static UPDATE_TERMINATION_PROTECTION_REQUEST: Message = Message {
    members: &[
        Member::one("EnableTerminationProtection", 1, Kind::Truth).required(),
        Member::one("StackName", 2, Kind::Text(&STACK_NAME_OR_ID)).required(),
    ],
};
impl Model for v1::UpdateTerminationProtectionRequest {
    const MODEL: &'static Message = &UPDATE_TERMINATION_PROTECTION_REQUEST;
}

static UPDATE_TERMINATION_PROTECTION_RESPONSE: Message =
    Message { members: &[Member::one("StackId", 1, Kind::Text(&ANY_TEXT))] };
impl Model for v1::UpdateTerminationProtectionResponse {
    const MODEL: &'static Message = &UPDATE_TERMINATION_PROTECTION_RESPONSE;
}

static VALIDATE_TEMPLATE_REQUEST: Message = Message {
    members: &[
        Member::one("TemplateBody", 1, Kind::Text(&TEMPLATE_BODY)).hidden(),
        Member::one("TemplateURL", 2, Kind::Text(&TEMPLATE_URL)),
    ],
};
impl Model for v1::ValidateTemplateRequest {
    const MODEL: &'static Message = &VALIDATE_TEMPLATE_REQUEST;
}

static VALIDATE_TEMPLATE_RESPONSE: Message = Message {
    members: &[
        Member::list("Parameters", 1, Kind::Structure(&TEMPLATE_PARAMETER), Length::any()).written_empty(),
        Member::one("Description", 2, Kind::Text(&ANY_TEXT)),
        Member::list("Capabilities", 3, Kind::Enumeration(v1::Capability::NAMES), Length::any()),
        Member::one("CapabilitiesReason", 4, Kind::Text(&ANY_TEXT)),
        Member::list("DeclaredTransforms", 5, Kind::Text(&ANY_TEXT), Length::any()),
    ],
};
impl Model for v1::ValidateTemplateResponse {
    const MODEL: &'static Message = &VALIDATE_TEMPLATE_RESPONSE;
}

static PARAMETER: Message = Message {
    members: &[
        Member::one("ParameterKey", 1, Kind::Text(&ANY_TEXT)),
        Member::one("ParameterValue", 2, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("UsePreviousValue", 3, Kind::Truth),
        Member::one("ResolvedValue", 4, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::Parameter {
    const MODEL: &'static Message = &PARAMETER;
}

static ROLLBACK_TRIGGER: Message = Message {
    members: &[
        Member::one("Arn", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::one("Type", 2, Kind::Text(&ANY_TEXT)).required(),
    ],
};
impl Model for v1::RollbackTrigger {
    const MODEL: &'static Message = &ROLLBACK_TRIGGER;
}

static ROLLBACK_CONFIGURATION: Message = Message {
    members: &[
        Member::list("RollbackTriggers", 1, Kind::Structure(&ROLLBACK_TRIGGER), Length::any().max(5)),
        Member::one("MonitoringTimeInMinutes", 2, Kind::Integer(&MONITORING_TIME_IN_MINUTES)),
    ],
};
impl Model for v1::RollbackConfiguration {
    const MODEL: &'static Message = &ROLLBACK_CONFIGURATION;
}

static TAG: Message = Message {
    members: &[
        Member::one("Key", 1, Kind::Text(&TAG_KEY)).required(),
        Member::one("Value", 2, Kind::Text(&TAG_VALUE)).required(),
    ],
};
impl Model for v1::Tag {
    const MODEL: &'static Message = &TAG;
}

static RESOURCE_TO_IMPORT: Message = Message {
    members: &[
        Member::one("ResourceType", 1, Kind::Text(&RESOURCE_TYPE)).required(),
        Member::one("LogicalResourceId", 2, Kind::Text(&ANY_TEXT)).required(),
        Member::map("ResourceIdentifier", 3, Kind::Text(&RESOURCE_IDENTIFIER_PROPERTY_VALUE))
            .keyed(&RESOURCE_IDENTIFIER_PROPERTY_KEY, Length::any().min(1).max(256))
            .required(),
    ],
};
impl Model for v1::ResourceToImport {
    const MODEL: &'static Message = &RESOURCE_TO_IMPORT;
}

static DEPLOYMENT_CONFIG: Message = Message {
    members: &[
        Member::one("Mode", 1, Kind::Enumeration(v1::DeploymentConfigMode::NAMES)),
        Member::one("DisableRollback", 2, Kind::Truth),
    ],
};
impl Model for v1::DeploymentConfig {
    const MODEL: &'static Message = &DEPLOYMENT_CONFIG;
}

static TEMPLATE_SUMMARY_CONFIG: Message =
    Message { members: &[Member::one("TreatUnrecognizedResourceTypesAsWarnings", 1, Kind::Truth)] };
impl Model for v1::TemplateSummaryConfig {
    const MODEL: &'static Message = &TEMPLATE_SUMMARY_CONFIG;
}

static RESOURCE_DRIFT_IGNORED_ATTRIBUTE: Message = Message {
    members: &[
        Member::one("Path", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Reason", 2, Kind::Enumeration(v1::DriftIgnoredReason::NAMES)),
    ],
};
impl Model for v1::ResourceDriftIgnoredAttribute {
    const MODEL: &'static Message = &RESOURCE_DRIFT_IGNORED_ATTRIBUTE;
}

static LIVE_RESOURCE_DRIFT: Message = Message {
    members: &[
        Member::one("PreviousValue", 1, Kind::Text(&ANY_TEXT)),
        Member::one("ActualValue", 2, Kind::Text(&ANY_TEXT)),
        Member::one("DriftDetectionTimestamp", 3, Kind::Time),
    ],
};
impl Model for v1::LiveResourceDrift {
    const MODEL: &'static Message = &LIVE_RESOURCE_DRIFT;
}

static RESOURCE_TARGET_DEFINITION: Message = Message {
    members: &[
        Member::one("Attribute", 1, Kind::Enumeration(v1::ResourceAttribute::NAMES)),
        Member::one("Name", 2, Kind::Text(&ANY_TEXT)),
        Member::one("RequiresRecreation", 3, Kind::Enumeration(v1::RequiresRecreation::NAMES)),
        Member::one("Path", 4, Kind::Text(&ANY_TEXT)),
        Member::one("BeforeValue", 5, Kind::Text(&ANY_TEXT)),
        Member::one("AfterValue", 6, Kind::Text(&ANY_TEXT)),
        Member::one("BeforeValueFrom", 7, Kind::Enumeration(v1::BeforeValueFrom::NAMES)),
        Member::one("AfterValueFrom", 8, Kind::Enumeration(v1::AfterValueFrom::NAMES)),
        Member::one("Drift", 9, Kind::Structure(&LIVE_RESOURCE_DRIFT)),
        Member::one("AttributeChangeType", 10, Kind::Enumeration(v1::AttributeChangeType::NAMES)),
    ],
};
impl Model for v1::ResourceTargetDefinition {
    const MODEL: &'static Message = &RESOURCE_TARGET_DEFINITION;
}

static RESOURCE_CHANGE_DETAIL: Message = Message {
    members: &[
        Member::one("Target", 1, Kind::Structure(&RESOURCE_TARGET_DEFINITION)),
        Member::one("Evaluation", 2, Kind::Enumeration(v1::EvaluationType::NAMES)),
        Member::one("ChangeSource", 3, Kind::Enumeration(v1::ChangeSource::NAMES)),
        Member::one("CausingEntity", 4, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::ResourceChangeDetail {
    const MODEL: &'static Message = &RESOURCE_CHANGE_DETAIL;
}

static MODULE_INFO: Message = Message {
    members: &[
        Member::one("TypeHierarchy", 1, Kind::Text(&ANY_TEXT)),
        Member::one("LogicalIdHierarchy", 2, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::ModuleInfo {
    const MODEL: &'static Message = &MODULE_INFO;
}

static RESOURCE_CHANGE: Message = Message {
    members: &[
        Member::one("PolicyAction", 1, Kind::Enumeration(v1::PolicyAction::NAMES)),
        Member::one("Action", 2, Kind::Enumeration(v1::ChangeAction::NAMES)),
        Member::one("LogicalResourceId", 3, Kind::Text(&ANY_TEXT)),
        Member::one("PhysicalResourceId", 4, Kind::Text(&ANY_TEXT)),
        Member::one("ResourceType", 5, Kind::Text(&ANY_TEXT)),
        Member::one("Replacement", 6, Kind::Enumeration(v1::Replacement::NAMES)),
        Member::list("Scope", 7, Kind::Enumeration(v1::ResourceAttribute::NAMES), Length::any()).written_empty(),
        Member::one("ResourceDriftStatus", 8, Kind::Enumeration(v1::StackResourceDriftStatus::NAMES)),
        Member::list(
            "ResourceDriftIgnoredAttributes",
            9,
            Kind::Structure(&RESOURCE_DRIFT_IGNORED_ATTRIBUTE),
            Length::any(),
        ),
        Member::list("Details", 10, Kind::Structure(&RESOURCE_CHANGE_DETAIL), Length::any()).written_empty(),
        Member::one("ChangeSetId", 11, Kind::Text(&ANY_TEXT)),
        Member::one("ModuleInfo", 12, Kind::Structure(&MODULE_INFO)),
        Member::one("BeforeContext", 13, Kind::Text(&ANY_TEXT)),
        Member::one("AfterContext", 14, Kind::Text(&ANY_TEXT)),
        Member::one("PreviousDeploymentContext", 15, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::ResourceChange {
    const MODEL: &'static Message = &RESOURCE_CHANGE;
}

static CHANGE: Message = Message {
    members: &[
        Member::one("Type", 1, Kind::Enumeration(v1::ChangeType::NAMES)),
        Member::one("HookInvocationCount", 2, Kind::Integer(&ANY_NUMBER)),
        Member::one("ResourceChange", 3, Kind::Structure(&RESOURCE_CHANGE)),
    ],
};
impl Model for v1::Change {
    const MODEL: &'static Message = &CHANGE;
}

static STACK_EVENT: Message = Message {
    members: &[
        Member::one("StackId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("EventId", 2, Kind::Text(&ANY_TEXT)),
        Member::one("StackName", 3, Kind::Text(&ANY_TEXT)),
        Member::one("OperationId", 4, Kind::Text(&ANY_TEXT)),
        Member::one("LogicalResourceId", 5, Kind::Text(&ANY_TEXT)),
        Member::one("PhysicalResourceId", 6, Kind::Text(&ANY_TEXT)),
        Member::one("ResourceType", 7, Kind::Text(&ANY_TEXT)),
        Member::one("Timestamp", 8, Kind::Time),
        Member::one("ResourceStatus", 9, Kind::Enumeration(v1::ResourceStatus::NAMES)),
        Member::one("ResourceStatusReason", 10, Kind::Text(&ANY_TEXT)),
        Member::one("ResourceProperties", 11, Kind::Text(&ANY_TEXT)),
        Member::one("ClientRequestToken", 12, Kind::Text(&ANY_TEXT)),
        Member::one("HookType", 13, Kind::Text(&ANY_TEXT)),
        Member::one("HookStatus", 14, Kind::Enumeration(v1::HookStatus::NAMES)),
        Member::one("HookStatusReason", 15, Kind::Text(&ANY_TEXT)),
        Member::one("HookInvocationPoint", 16, Kind::Enumeration(v1::HookInvocationPoint::NAMES)),
        Member::one("HookInvocationId", 17, Kind::Text(&ANY_TEXT)),
        Member::one("HookFailureMode", 18, Kind::Enumeration(v1::HookFailureMode::NAMES)),
        Member::one("DetailedStatus", 19, Kind::Enumeration(v1::DetailedStatus::NAMES)),
    ],
};
impl Model for v1::StackEvent {
    const MODEL: &'static Message = &STACK_EVENT;
}

static STACK_RESOURCE_DRIFT_INFORMATION: Message = Message {
    members: &[
        Member::one("StackResourceDriftStatus", 1, Kind::Enumeration(v1::StackResourceDriftStatus::NAMES)),
        Member::one("LastCheckTimestamp", 2, Kind::Time),
    ],
};
impl Model for v1::StackResourceDriftInformation {
    const MODEL: &'static Message = &STACK_RESOURCE_DRIFT_INFORMATION;
}

static STACK_RESOURCE_DETAIL: Message = Message {
    members: &[
        Member::one("StackName", 1, Kind::Text(&ANY_TEXT)),
        Member::one("StackId", 2, Kind::Text(&ANY_TEXT)),
        Member::one("LogicalResourceId", 3, Kind::Text(&ANY_TEXT)),
        Member::one("PhysicalResourceId", 4, Kind::Text(&ANY_TEXT)),
        Member::one("ResourceType", 5, Kind::Text(&ANY_TEXT)),
        Member::one("LastUpdatedTimestamp", 6, Kind::Time),
        Member::one("ResourceStatus", 7, Kind::Enumeration(v1::ResourceStatus::NAMES)),
        Member::one("ResourceStatusReason", 8, Kind::Text(&ANY_TEXT)),
        Member::one("Description", 9, Kind::Text(&ANY_TEXT)),
        Member::one("Metadata", 10, Kind::Text(&ANY_TEXT)),
        Member::one("DriftInformation", 11, Kind::Structure(&STACK_RESOURCE_DRIFT_INFORMATION)),
        Member::one("ModuleInfo", 12, Kind::Structure(&MODULE_INFO)),
    ],
};
impl Model for v1::StackResourceDetail {
    const MODEL: &'static Message = &STACK_RESOURCE_DETAIL;
}

static STACK_RESOURCE: Message = Message {
    members: &[
        Member::one("StackName", 1, Kind::Text(&ANY_TEXT)),
        Member::one("StackId", 2, Kind::Text(&ANY_TEXT)),
        Member::one("LogicalResourceId", 3, Kind::Text(&ANY_TEXT)),
        Member::one("PhysicalResourceId", 4, Kind::Text(&ANY_TEXT)),
        Member::one("ResourceType", 5, Kind::Text(&ANY_TEXT)),
        Member::one("Timestamp", 6, Kind::Time),
        Member::one("ResourceStatus", 7, Kind::Enumeration(v1::ResourceStatus::NAMES)),
        Member::one("ResourceStatusReason", 8, Kind::Text(&ANY_TEXT)),
        Member::one("Description", 9, Kind::Text(&ANY_TEXT)),
        Member::one("DriftInformation", 10, Kind::Structure(&STACK_RESOURCE_DRIFT_INFORMATION)),
        Member::one("ModuleInfo", 11, Kind::Structure(&MODULE_INFO)),
    ],
};
impl Model for v1::StackResource {
    const MODEL: &'static Message = &STACK_RESOURCE;
}

static OUTPUT: Message = Message {
    members: &[
        Member::one("OutputKey", 1, Kind::Text(&ANY_TEXT)),
        Member::one("OutputValue", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Description", 3, Kind::Text(&ANY_TEXT)),
        Member::one("ExportName", 4, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::Output {
    const MODEL: &'static Message = &OUTPUT;
}

static STACK_DRIFT_INFORMATION: Message = Message {
    members: &[
        Member::one("StackDriftStatus", 1, Kind::Enumeration(v1::StackDriftStatus::NAMES)),
        Member::one("LastCheckTimestamp", 2, Kind::Time),
    ],
};
impl Model for v1::StackDriftInformation {
    const MODEL: &'static Message = &STACK_DRIFT_INFORMATION;
}

static OPERATION_ENTRY: Message = Message {
    members: &[
        Member::one("OperationType", 1, Kind::Enumeration(v1::OperationType::NAMES)),
        Member::one("OperationId", 2, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::OperationEntry {
    const MODEL: &'static Message = &OPERATION_ENTRY;
}

static STACK: Message = Message {
    members: &[
        Member::one("StackId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("StackName", 2, Kind::Text(&ANY_TEXT)),
        Member::one("ChangeSetId", 3, Kind::Text(&ANY_TEXT)),
        Member::one("Description", 4, Kind::Text(&ANY_TEXT)),
        Member::list("Parameters", 5, Kind::Structure(&PARAMETER), Length::any()),
        Member::one("CreationTime", 6, Kind::Time),
        Member::one("DeletionTime", 7, Kind::Time),
        Member::one("LastUpdatedTime", 8, Kind::Time),
        Member::one("RollbackConfiguration", 9, Kind::Structure(&ROLLBACK_CONFIGURATION)),
        Member::one("StackStatus", 10, Kind::Enumeration(v1::StackStatus::NAMES)),
        Member::one("StackStatusReason", 11, Kind::Text(&ANY_TEXT)),
        Member::one("DisableRollback", 12, Kind::Truth),
        Member::one("DeploymentConfig", 13, Kind::Structure(&DEPLOYMENT_CONFIG)),
        Member::list("NotificationARNs", 14, Kind::Text(&ANY_TEXT), Length::any()).written_empty(),
        Member::one("TimeoutInMinutes", 15, Kind::Integer(&ANY_NUMBER)),
        Member::list("Capabilities", 16, Kind::Enumeration(v1::Capability::NAMES), Length::any()),
        Member::list("Outputs", 17, Kind::Structure(&OUTPUT), Length::any()),
        Member::one("RoleARN", 18, Kind::Text(&ANY_TEXT)),
        Member::list("Tags", 19, Kind::Structure(&TAG), Length::any()).written_empty(),
        Member::one("EnableTerminationProtection", 20, Kind::Truth),
        Member::one("ParentId", 21, Kind::Text(&ANY_TEXT)),
        Member::one("RootId", 22, Kind::Text(&ANY_TEXT)),
        Member::one("DriftInformation", 23, Kind::Structure(&STACK_DRIFT_INFORMATION)),
        Member::one("RetainExceptOnCreate", 24, Kind::Truth),
        Member::one("DeletionMode", 25, Kind::Enumeration(v1::DeletionMode::NAMES)),
        Member::one("DetailedStatus", 26, Kind::Enumeration(v1::DetailedStatus::NAMES)),
        Member::list("LastOperations", 27, Kind::Structure(&OPERATION_ENTRY), Length::any()),
        Member::one("AliasName", 28, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::Stack {
    const MODEL: &'static Message = &STACK;
}

static PARAMETER_CONSTRAINTS: Message =
    Message { members: &[Member::list("AllowedValues", 1, Kind::Text(&ANY_TEXT), Length::any())] };
impl Model for v1::ParameterConstraints {
    const MODEL: &'static Message = &PARAMETER_CONSTRAINTS;
}

static PARAMETER_DECLARATION: Message = Message {
    members: &[
        Member::one("ParameterKey", 1, Kind::Text(&ANY_TEXT)),
        Member::one("DefaultValue", 2, Kind::Text(&ANY_TEXT)),
        Member::one("ParameterType", 3, Kind::Text(&ANY_TEXT)),
        Member::one("NoEcho", 4, Kind::Truth),
        Member::one("Description", 5, Kind::Text(&ANY_TEXT)),
        Member::one("ParameterConstraints", 6, Kind::Structure(&PARAMETER_CONSTRAINTS)),
    ],
};
impl Model for v1::ParameterDeclaration {
    const MODEL: &'static Message = &PARAMETER_DECLARATION;
}

static RESOURCE_IDENTIFIER_SUMMARY: Message = Message {
    members: &[
        Member::one("ResourceType", 1, Kind::Text(&ANY_TEXT)),
        Member::list("LogicalResourceIds", 2, Kind::Text(&ANY_TEXT), Length::any()),
        Member::list("ResourceIdentifiers", 3, Kind::Text(&ANY_TEXT), Length::any()),
    ],
};
impl Model for v1::ResourceIdentifierSummary {
    const MODEL: &'static Message = &RESOURCE_IDENTIFIER_SUMMARY;
}

static WARNINGS: Message =
    Message { members: &[Member::list("UnrecognizedResourceTypes", 1, Kind::Text(&ANY_TEXT), Length::any())] };
impl Model for v1::Warnings {
    const MODEL: &'static Message = &WARNINGS;
}

static CHANGE_SET_SUMMARY: Message = Message {
    members: &[
        Member::one("StackId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("StackName", 2, Kind::Text(&ANY_TEXT)),
        Member::one("ChangeSetId", 3, Kind::Text(&ANY_TEXT)),
        Member::one("ChangeSetName", 4, Kind::Text(&ANY_TEXT)),
        Member::one("ExecutionStatus", 5, Kind::Enumeration(v1::ExecutionStatus::NAMES)),
        Member::one("Status", 6, Kind::Enumeration(v1::ChangeSetStatus::NAMES)),
        Member::one("StatusReason", 7, Kind::Text(&ANY_TEXT)),
        Member::one("CreationTime", 8, Kind::Time),
        Member::one("Description", 9, Kind::Text(&ANY_TEXT)),
        Member::one("IncludeNestedStacks", 10, Kind::Truth),
        Member::one("ParentChangeSetId", 11, Kind::Text(&ANY_TEXT)),
        Member::one("RootChangeSetId", 12, Kind::Text(&ANY_TEXT)),
        Member::one("ImportExistingResources", 13, Kind::Truth),
    ],
};
impl Model for v1::ChangeSetSummary {
    const MODEL: &'static Message = &CHANGE_SET_SUMMARY;
}

static EXPORT: Message = Message {
    members: &[
        Member::one("ExportingStackId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Name", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Value", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::Export {
    const MODEL: &'static Message = &EXPORT;
}

static STACK_RESOURCE_DRIFT_INFORMATION_SUMMARY: Message = Message {
    members: &[
        Member::one("StackResourceDriftStatus", 1, Kind::Enumeration(v1::StackResourceDriftStatus::NAMES)),
        Member::one("LastCheckTimestamp", 2, Kind::Time),
    ],
};
impl Model for v1::StackResourceDriftInformationSummary {
    const MODEL: &'static Message = &STACK_RESOURCE_DRIFT_INFORMATION_SUMMARY;
}

static STACK_RESOURCE_SUMMARY: Message = Message {
    members: &[
        Member::one("LogicalResourceId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("PhysicalResourceId", 2, Kind::Text(&ANY_TEXT)),
        Member::one("ResourceType", 3, Kind::Text(&ANY_TEXT)),
        Member::one("LastUpdatedTimestamp", 4, Kind::Time),
        Member::one("ResourceStatus", 5, Kind::Enumeration(v1::ResourceStatus::NAMES)),
        Member::one("ResourceStatusReason", 6, Kind::Text(&ANY_TEXT)),
        Member::one("DriftInformation", 7, Kind::Structure(&STACK_RESOURCE_DRIFT_INFORMATION_SUMMARY)),
        Member::one("ModuleInfo", 8, Kind::Structure(&MODULE_INFO)),
    ],
};
impl Model for v1::StackResourceSummary {
    const MODEL: &'static Message = &STACK_RESOURCE_SUMMARY;
}

static STACK_DRIFT_INFORMATION_SUMMARY: Message = Message {
    members: &[
        Member::one("StackDriftStatus", 1, Kind::Enumeration(v1::StackDriftStatus::NAMES)),
        Member::one("LastCheckTimestamp", 2, Kind::Time),
    ],
};
impl Model for v1::StackDriftInformationSummary {
    const MODEL: &'static Message = &STACK_DRIFT_INFORMATION_SUMMARY;
}

static STACK_SUMMARY: Message = Message {
    members: &[
        Member::one("StackId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("StackName", 2, Kind::Text(&ANY_TEXT)),
        Member::one("TemplateDescription", 3, Kind::Text(&ANY_TEXT)),
        Member::one("CreationTime", 4, Kind::Time),
        Member::one("LastUpdatedTime", 5, Kind::Time),
        Member::one("DeletionTime", 6, Kind::Time),
        Member::one("StackStatus", 7, Kind::Enumeration(v1::StackStatus::NAMES)),
        Member::one("StackStatusReason", 8, Kind::Text(&ANY_TEXT)),
        Member::one("ParentId", 9, Kind::Text(&ANY_TEXT)),
        Member::one("RootId", 10, Kind::Text(&ANY_TEXT)),
        Member::one("DriftInformation", 11, Kind::Structure(&STACK_DRIFT_INFORMATION_SUMMARY)),
        Member::list("LastOperations", 12, Kind::Structure(&OPERATION_ENTRY), Length::any()),
        Member::one("AliasName", 13, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::StackSummary {
    const MODEL: &'static Message = &STACK_SUMMARY;
}

static TEMPLATE_PARAMETER: Message = Message {
    members: &[
        Member::one("ParameterKey", 1, Kind::Text(&ANY_TEXT)),
        Member::one("DefaultValue", 2, Kind::Text(&ANY_TEXT)),
        Member::one("NoEcho", 3, Kind::Truth),
        Member::one("Description", 4, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::TemplateParameter {
    const MODEL: &'static Message = &TEMPLATE_PARAMETER;
}

#[cfg(test)]
mod tests {
    #[test]
    fn every_pattern_compiles() {
        let texts: [&crate::constraints::Text; 6] = [
            &super::CHANGE_SET_NAME,
            &super::CHANGE_SET_NAME_OR_ID,
            &super::CLIENT_REQUEST_TOKEN,
            &super::RESOURCE_TO_SKIP,
            &super::STACK_NAME_OR_ID,
            &super::STACK_SET_NAME_OR_ID,
        ];
        for text in texts {
            assert!(text.has_sound_pattern());
        }
    }
}
