//! The table of actions, each with the types of resources on which it is authorized. The policy engine takes no other question, so an
//! operation cannot miss a Deny by asking about `*` or about the wrong resource.
//!
//! The table follows <https://docs.aws.amazon.com/service-authorization/latest/reference/>, with these additions:
//!
//! - `All` beside a type: the request can also name no resource, such as the import of a new certificate, or tags of a new key.
//! - `Alias` beside `Key`: an alias without a key is authorized by its own ARN.
//! - `Root` beside `User`: the root user has credentials, too.
//! - PutPermission and RemovePermission are authorized on their event bus, and ListRules of another account on the rules of its bus.

use crate::ResourceType;
use crate::ResourceType::*;
use foldhash::fast::FixedState;
use std::collections::HashMap;
use std::sync::LazyLock;

/// The service, the types, and the actions.
#[rustfmt::skip]
const ACTIONS: &[(&str, &[ResourceType], &str)] = &[
    ("acm", &[AcmeBinding], "\
        DeleteAcmeExternalAccountBinding DescribeAcmeExternalAccountBinding GetAcmeExternalAccountBindingCredentials \
        RevokeAcmeExternalAccountBinding"),
    ("acm", &[AcmeDomainValidation], "\
        DeleteAcmeDomainValidation DescribeAcmeDomainValidation UpdateAcmeDomainValidation"),
    ("acm", &[AcmeDomainValidation, AcmeEndpoint, AcmeBinding], "ListTagsForResource TagResource UntagResource"),
    ("acm", &[AcmeEndpoint], "\
        CreateAcmeDomainValidation CreateAcmeExternalAccountBinding DeleteAcmeEndpoint DescribeAcmeAccount \
        DescribeAcmeEndpoint ListAcmeAccounts ListAcmeDomainValidations ListAcmeExternalAccountBindings \
        RevokeAcmeAccount UpdateAcmeEndpoint"),
    ("acm", &[All], "\
        CreateAcmeEndpoint GetAccountConfiguration ListAcmeEndpoints ListCertificates PutAccountConfiguration \
        RequestCertificate SearchCertificates"),
    ("acm", &[Certificate], "\
        DeleteCertificate DescribeCertificate ExportCertificate GetCertificate ListCertificateDomainValidations \
        ListTagsForCertificate RemoveTagsFromCertificate RenewCertificate ResendValidationEmail RevokeCertificate \
        UpdateCertificateOptions"),
    ("acm", &[Certificate, All], "AddTagsToCertificate ImportCertificate"),
    ("acm-pca", &[All], "CreateCertificateAuthority ListCertificateAuthorities"),
    ("acm-pca", &[CertificateAuthority], "\
        CreateCertificateAuthorityAuditReport CreateCertificateAuthorityReplica CreatePermission \
        DeleteCertificateAuthority DeletePermission DeletePolicy DescribeCertificateAuthority \
        DescribeCertificateAuthorityAuditReport GetCertificate GetCertificateAuthorityCertificate \
        GetCertificateAuthorityCsr GetPolicy ImportCertificateAuthorityCertificate IssueCertificate \
        ListCertificateAuthorityReplicas ListPermissions ListTags PutPolicy \
        RestoreCertificateAuthority RevokeCertificate UntagCertificateAuthority UpdateCertificateAuthority"),
    ("acm-pca", &[CertificateAuthority, All], "TagCertificateAuthority"),
    ("cloudformation", &[All], "ListExports ListImports ListStacks ValidateTemplate"),
    ("cloudformation", &[Stack], "\
        CancelUpdateStack ContinueUpdateRollback CreateChangeSet CreateStack DeleteChangeSet DeleteStack \
        DescribeChangeSet DescribeStackEvents DescribeStackResource DescribeStackResources ExecuteChangeSet GetTemplate \
        ListChangeSets ListStackResources RollbackStack UpdateStack UpdateTerminationProtection"),
    ("cloudformation", &[Stack, All], "DescribeStacks GetTemplateSummary"),
    ("cloudtrail", &[All], "DescribeTrails ListPublicKeys ListTrails LookupEvents"),
    ("cloudtrail", &[Trail], "\
        AddTags CreateTrail DeleteTrail GetEventSelectors GetTrail GetTrailStatus ListTags PutEventSelectors \
        RemoveTags StartLogging StopLogging UpdateTrail"),
    ("cloudwatch", &[Alarm], "ListTagsForResource PutMetricAlarm SetAlarmState TagResource UntagResource"),
    ("cloudwatch", &[Alarm, All], "\
        DeleteAlarms DescribeAlarmHistory DescribeAlarms DisableAlarmActions EnableAlarmActions"),
    ("cloudwatch", &[All], "DescribeAlarmsForMetric GetMetricData GetMetricStatistics ListMetrics PutMetricData"),
    ("events", &[All], "ListEventBuses ListRuleNamesByTarget TestEventPattern"),
    ("events", &[All, Rule], "ListRules"),
    ("events", &[EventBus], "\
        CreateEventBus DeleteEventBus DescribeEventBus PutEvents PutPermission RemovePermission UpdateEventBus"),
    ("events", &[EventBus, Rule], "ListTagsForResource TagResource UntagResource"),
    ("events", &[Rule], "\
        DeleteRule DescribeRule DisableRule EnableRule ListTargetsByRule PutRule PutTargets RemoveTargets"),
    ("iam", &[All], "\
        CreateAccountAlias DeleteAccountAlias DeleteAccountPasswordPolicy GenerateCredentialReport \
        GetAccountAuthorizationDetails GetAccountPasswordPolicy GetAccountSummary GetContextKeysForCustomPolicy \
        GetCredentialReport ListAccountAliases ListGroups ListInstanceProfiles ListOpenIDConnectProviders \
        ListPolicies ListRoles ListSAMLProviders ListServerCertificates ListUsers ListVirtualMFADevices \
        SetSecurityTokenServicePreferences SimulateCustomPolicy UpdateAccountPasswordPolicy"),
    ("iam", &[Group], "\
        AddUserToGroup AttachGroupPolicy CreateGroup DeleteGroup DeleteGroupPolicy DetachGroupPolicy GetGroup \
        GetGroupPolicy ListAttachedGroupPolicies ListGroupPolicies PutGroupPolicy RemoveUserFromGroup UpdateGroup"),
    ("iam", &[Group, Role, User], "\
        GetContextKeysForPrincipalPolicy ListPoliciesGrantingServiceAccess SimulatePrincipalPolicy"),
    ("iam", &[InstanceProfile], "\
        AddRoleToInstanceProfile CreateInstanceProfile DeleteInstanceProfile GetInstanceProfile \
        ListInstanceProfileTags RemoveRoleFromInstanceProfile TagInstanceProfile UntagInstanceProfile"),
    ("iam", &[MfaDevice], "\
        CreateVirtualMFADevice DeleteVirtualMFADevice ListMFADeviceTags TagMFADevice UntagMFADevice"),
    ("iam", &[OidcProvider], "\
        AddClientIDToOpenIDConnectProvider CreateOpenIDConnectProvider DeleteOpenIDConnectProvider \
        GetOpenIDConnectProvider ListOpenIDConnectProviderTags RemoveClientIDFromOpenIDConnectProvider \
        TagOpenIDConnectProvider UntagOpenIDConnectProvider UpdateOpenIDConnectProviderThumbprint"),
    ("iam", &[Policy], "\
        CreatePolicy CreatePolicyVersion DeletePolicy DeletePolicyVersion GetPolicy GetPolicyVersion \
        ListEntitiesForPolicy ListPolicyTags ListPolicyVersions SetDefaultPolicyVersion TagPolicy UntagPolicy"),
    ("iam", &[Role], "\
        AttachRolePolicy CreateRole CreateServiceLinkedRole DeleteRole DeleteRolePermissionsBoundary \
        DeleteRolePolicy DeleteServiceLinkedRole DetachRolePolicy GetRole GetRolePolicy \
        GetServiceLinkedRoleDeletionStatus ListAttachedRolePolicies ListInstanceProfilesForRole ListRolePolicies \
        ListRoleTags PassRole PutRolePermissionsBoundary PutRolePolicy TagRole UntagRole UpdateAssumeRolePolicy \
        UpdateRole UpdateRoleDescription"),
    ("iam", &[User], "\
        AttachUserPolicy CreateUser DeleteUser DeleteUserPermissionsBoundary DeleteUserPolicy DetachUserPolicy \
        GetUserPolicy ListAttachedUserPolicies ListGroupsForUser ListUserPolicies ListUserTags \
        PutUserPermissionsBoundary PutUserPolicy TagUser UntagUser UpdateUser"),
    ("iam", &[User, Root], "\
        CreateAccessKey DeactivateMFADevice DeleteAccessKey DeleteLoginProfile EnableMFADevice GetAccessKeyLastUsed \
        GetLoginProfile GetMFADevice GetUser ListAccessKeys ListMFADevices ListSSHPublicKeys ListSigningCertificates \
        ResyncMFADevice UpdateAccessKey"),
    ("iam", &[User, Root, All], "ListServiceSpecificCredentials"),
    ("kms", &[All], "\
        ConnectCustomKeyStore CreateCustomKeyStore CreateKey DeleteCustomKeyStore DescribeCustomKeyStores \
        DisconnectCustomKeyStore GenerateRandom ListAliases ListKeys ListRetirableGrants UpdateCustomKeyStore"),
    ("kms", &[Key, Alias], "\
        CancelKeyDeletion CreateAlias CreateGrant Decapsulate Decrypt DeleteAlias DeleteImportedKeyMaterial \
        DeriveSharedSecret DescribeKey DisableKey DisableKeyRotation EnableKey EnableKeyRotation Encapsulate Encrypt \
        GenerateDataKey GenerateDataKeyPair GenerateDataKeyPairWithoutPlaintext GenerateDataKeyWithoutPlaintext \
        GenerateMac GetKeyLastUsage GetKeyPolicy GetKeyRotationStatus GetParametersForImport GetPublicKey \
        ImportKeyMaterial ListGrants ListKeyPolicies ListKeyRotations ListResourceTags PutKeyPolicy ReEncryptFrom \
        ReEncryptTo ReplicateKey RetireGrant RevokeGrant RotateKeyOnDemand ScheduleKeyDeletion Sign UntagResource \
        UpdateAlias UpdateKeyDescription UpdatePrimaryRegion Verify VerifyMac"),
    ("kms", &[Key, Alias, All], "TagResource"),
    ("lambda", &[Function], "InvokeFunction"),
    ("lockstep", &[Cluster], "DescribeCluster ListQuotas RevokeSessions"),
    ("ram", &[All], "\
        CreateResourceShare GetResourceShareAssociations GetResourceShareInvitations GetResourceShares \
        ListPermissions ListPrincipals ListResourceTypes ListResources"),
    ("ram", &[Share], "\
        AssociateResourceShare DeleteResourceShare DisassociateResourceShare ListResourceSharePermissions \
        PromoteResourceShareCreatedFromPolicy TagResource UntagResource UpdateResourceShare"),
    ("ram", &[ShareInvitation], "\
        AcceptResourceShareInvitation ListPendingInvitationResources RejectResourceShareInvitation"),
    ("ram", &[SharePermission], "GetPermission"),
    ("rolesanywhere", &[All], "CreateProfile CreateTrustAnchor ImportCrl ListCrls ListProfiles ListTrustAnchors"),
    ("rolesanywhere", &[Crl], "DeleteCrl DisableCrl EnableCrl GetCrl UpdateCrl"),
    ("rolesanywhere", &[Crl, Profile, TrustAnchor], "ListTagsForResource UntagResource"),
    ("rolesanywhere", &[Crl, Profile, TrustAnchor, All], "TagResource"),
    ("rolesanywhere", &[Profile], "\
        DeleteAttributeMapping DeleteProfile DisableProfile EnableProfile GetProfile PutAttributeMapping UpdateProfile"),
    ("rolesanywhere", &[TrustAnchor], "\
        CreateSession DeleteTrustAnchor DisableTrustAnchor EnableTrustAnchor GetTrustAnchor UpdateTrustAnchor"),
    ("secretsmanager", &[All], "BatchGetSecretValue GetRandomPassword ListSecrets"),
    ("secretsmanager", &[Secret], "\
        AcceptCrossAccountReplication AssociateCrossAccountReplica CancelRotateSecret CreateSecret \
        DeleteResourcePolicy DeleteSecret \
        DescribeSecret DisassociateCrossAccountReplica GetResourcePolicy GetSecretValue ListResourcePolicies \
        ListSecretVersionIds PutSecretValue RemoveRegionsFromReplication ReplicateSecretToRegions RestoreSecret \
        RotateSecret StopReplicationToReplica TagResource UntagResource UpdateSecret UpdateSecretVersionStage"),
    ("secretsmanager", &[Secret, All], "PutResourcePolicy ValidateResourcePolicy"),
    ("SNS", &[All], "ListSubscriptions ListTopics"),
    ("SNS", &[Topic], "\
        AddPermission ConfirmSubscription CreateTopic DeleteTopic GetSubscriptionAttributes GetTopicAttributes \
        ListSubscriptionsByTopic ListTagsForResource RemovePermission SetSubscriptionAttributes SetTopicAttributes \
        Subscribe TagResource Unsubscribe UntagResource"),
    ("SNS", &[Topic, All], "Publish"),
    ("ssm", &[All], "DescribeParameters"),
    ("ssm", &[Parameter], "\
        AddTagsToResource DeleteParameter DeleteParameters DeleteResourcePolicy GetParameterHistory \
        GetParametersByPath GetResourcePolicies LabelParameterVersion ListTagsForResource PutParameter \
        PutResourcePolicy RemoveTagsFromResource UnlabelParameterVersion"),
    ("ssm", &[Parameter, All], "GetParameter GetParameters"),
    ("ssm", &[ServiceSetting], "GetServiceSetting ResetServiceSetting UpdateServiceSetting"),
    ("sts", &[All], "DecodeAuthorizationMessage GetAccessKeyInfo"),
    ("sts", &[FederatedUser], "GetFederationToken"),
    ("sts", &[Role], "AssumeRole AssumeRoleWithWebIdentity SetSourceIdentity"),
    ("sts", &[Role, FederatedUser], "TagSession"),
];

/// The types of resources of an action such as `kms:Encrypt`. Empty for an unknown action.
pub fn resource_types(action: &str) -> &'static [ResourceType] {
    static BY_ACTION: LazyLock<HashMap<String, &[ResourceType], FixedState>> = LazyLock::new(|| rows().collect());
    BY_ACTION.get(action).copied().unwrap_or_default()
}

fn rows() -> impl Iterator<Item = (String, &'static [ResourceType])> {
    ACTIONS.iter().flat_map(|&(service, types, actions)| {
        actions.split_whitespace().map(move |action| (format!("{service}:{action}"), types))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_action_has_one_row() {
        for (action, types) in rows() {
            assert_eq!(resource_types(&action), types, "{action}");
        }
    }

    #[test]
    fn actions_on_subscriptions_are_authorized_on_the_topic() {
        for action in ["ConfirmSubscription", "GetSubscriptionAttributes", "SetSubscriptionAttributes", "Unsubscribe"] {
            assert_eq!(resource_types(&format!("SNS:{action}")), [Topic], "{action}");
        }
    }
}
