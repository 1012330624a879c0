//! The table of IAM actions, each with the types of resources on which it is authorized.
//!
//! Authorization panics for any other combination. So an operation cannot bypass a Deny by checking its action against
//! `*` or against the wrong resource.
//!
//! The table follows <https://docs.aws.amazon.com/service-authorization/latest/reference/>, with these additions:
//!
//! - `All` beside a type: the request can also name no resource, such as the import of a new certificate, or tags of a new key.
//! - `Alias` beside `Key`: an alias without a key is authorized by its own ARN.
//! - `Root` beside `User`: the root user has credentials, too.
//! - PutPermission and RemovePermission are authorized on their event bus, and ListRules of another account on the rules of its bus.

use crate::ResourceType;
use crate::ResourceType::*;
use Tokens::{Accepted, Rejected};
use foldhash::fast::FixedState;
use std::collections::{BTreeSet, HashMap};
use std::sync::LazyLock;

/// Whether a bearer token may call an operation. None may get credentials that outlive it, or that are valid for more services. IAM and
/// trust anchors give such credentials, and a stack calls all services.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Tokens {
    /// Policies decide.
    Accepted,
    /// It needs a signature or a certificate.
    Rejected,
}

/// Operations without an action of their own name.
const OTHER_OPERATIONS: &[(&str, Tokens, &str)] = &[
    ("acm", Accepted, "FollowCertificate"),
    ("acm-pca", Accepted, "BatchCreateCertificateAuthorityReplica"),
    ("kms", Accepted, "ReEncrypt"),
    ("lockstep", Accepted, "ChangeValues ExportValues ListValueChanges RollBackValues"),
    ("lockstep", Accepted, "CheckPolicy GetAccessHistory GetValues ImportValues ListSignedInPeople WriteValues"),
    ("lockstep", Accepted, "ListIdentityRegions"),
    ("lockstep", Rejected, "GetOwnAccess GrantAccess ListAccessGrants OffboardPerson RevokeAccess"),
    ("lockstep", Rejected, "DeleteSignInProvider ListReaders PlanAccess PutSignInDeviceClient PutSignInProvider"),
    ("secretsmanager", Accepted, "ListSecretLogins ListSecretVersionAuthors ProbeSecretLogin Watch"),
    ("SNS", Accepted, "PublishBatch"),
    ("ssm", Accepted, "Watch"),
    ("sts", Accepted, "GetCallerIdentity"),
    ("sts", Rejected, "GetSessionToken"),
];

/// The service, the types, the rights of bearer tokens, and the actions.
#[rustfmt::skip]
const ACTIONS: &[(&str, &[ResourceType], Tokens, &str)] = &[
    ("acm", &[AcmeBinding], Accepted, "\
        DeleteAcmeExternalAccountBinding DescribeAcmeExternalAccountBinding RevokeAcmeExternalAccountBinding"),
    ("acm", &[AcmeBinding], Rejected, "GetAcmeExternalAccountBindingCredentials"),
    ("acm", &[AcmeDomainValidation], Accepted, "\
        DeleteAcmeDomainValidation DescribeAcmeDomainValidation UpdateAcmeDomainValidation"),
    ("acm", &[AcmeDomainValidation, AcmeEndpoint, AcmeBinding], Accepted, "\
        ListTagsForResource TagResource UntagResource"),
    ("acm", &[AcmeEndpoint], Accepted, "\
        CreateAcmeDomainValidation DeleteAcmeEndpoint DescribeAcmeAccount DescribeAcmeEndpoint ListAcmeAccounts \
        ListAcmeDomainValidations ListAcmeExternalAccountBindings RevokeAcmeAccount UpdateAcmeEndpoint"),
    ("acm", &[AcmeEndpoint], Rejected, "CreateAcmeExternalAccountBinding"),
    ("acm", &[All], Accepted, "\
        CreateAcmeEndpoint GetAccountConfiguration ListAcmeEndpoints ListCertificates PutAccountConfiguration \
        RequestCertificate SearchCertificates"),
    ("acm", &[Certificate], Accepted, "\
        DeleteCertificate DescribeCertificate ExportCertificate GetCertificate ListCertificateDomainValidations \
        ListTagsForCertificate RemoveTagsFromCertificate RenewCertificate ResendValidationEmail RevokeCertificate \
        UpdateCertificateOptions"),
    ("acm", &[Certificate, All], Accepted, "AddTagsToCertificate ImportCertificate"),
    ("acm-pca", &[All], Accepted, "CreateCertificateAuthority ListCertificateAuthorities"),
    ("acm-pca", &[CertificateAuthority], Accepted, "\
        CreateCertificateAuthorityAuditReport CreateCertificateAuthorityReplica CreatePermission \
        DeleteCertificateAuthority DeletePermission DeletePolicy DescribeCertificateAuthority \
        DescribeCertificateAuthorityAuditReport GetCertificate GetCertificateAuthorityCertificate \
        GetCertificateAuthorityCsr GetPolicy ImportCertificateAuthorityCertificate IssueCertificate \
        ListCertificateAuthorityReplicas ListPermissions ListTags PutPolicy RestoreCertificateAuthority \
        RevokeCertificate UntagCertificateAuthority UpdateCertificateAuthority"),
    ("acm-pca", &[CertificateAuthority, All], Accepted, "TagCertificateAuthority"),
    ("cloudformation", &[All], Accepted, "ListExports ListImports ListStacks ValidateTemplate"),
    ("cloudformation", &[Stack], Accepted, "\
        DescribeChangeSet DescribeStackEvents DescribeStackResource DescribeStackResources GetTemplate ListChangeSets \
        ListStackResources"),
    ("cloudformation", &[Stack], Rejected, "\
        CancelUpdateStack ContinueUpdateRollback CreateChangeSet CreateStack DeleteChangeSet DeleteStack \
        ExecuteChangeSet RollbackStack UpdateStack UpdateTerminationProtection"),
    ("cloudformation", &[Stack, All], Accepted, "DescribeStacks GetTemplateSummary"),
    ("cloudtrail", &[All], Accepted, "DescribeTrails ListPublicKeys ListTrails LookupEvents"),
    ("cloudtrail", &[Trail], Accepted, "\
        AddTags CreateTrail DeleteTrail GetEventSelectors GetTrail GetTrailStatus ListTags PutEventSelectors \
        RemoveTags StartLogging StopLogging UpdateTrail"),
    ("cloudwatch", &[Alarm], Accepted, "ListTagsForResource PutMetricAlarm SetAlarmState TagResource UntagResource"),
    ("cloudwatch", &[Alarm, All], Accepted, "\
        DeleteAlarms DescribeAlarmHistory DescribeAlarms DisableAlarmActions EnableAlarmActions"),
    ("cloudwatch", &[All], Accepted, "\
        DescribeAlarmsForMetric GetMetricData GetMetricStatistics ListMetrics PutMetricData"),
    ("events", &[All], Accepted, "ListEventBuses ListRuleNamesByTarget TestEventPattern"),
    ("events", &[All, Rule], Accepted, "ListRules"),
    ("events", &[EventBus], Accepted, "\
        CreateEventBus DeleteEventBus DescribeEventBus PutEvents PutPermission RemovePermission UpdateEventBus"),
    ("events", &[EventBus, Rule], Accepted, "ListTagsForResource TagResource UntagResource"),
    ("events", &[Rule], Accepted, "\
        DeleteRule DescribeRule DisableRule EnableRule ListTargetsByRule PutRule PutTargets RemoveTargets"),
    ("iam", &[All], Rejected, "\
        CreateAccountAlias DeleteAccountAlias DeleteAccountPasswordPolicy GenerateCredentialReport \
        GetAccountAuthorizationDetails GetAccountPasswordPolicy GetAccountSummary GetContextKeysForCustomPolicy \
        GetCredentialReport ListAccountAliases ListGroups ListInstanceProfiles ListOpenIDConnectProviders \
        ListPolicies ListRoles ListSAMLProviders ListServerCertificates ListUsers ListVirtualMFADevices \
        SetSecurityTokenServicePreferences SimulateCustomPolicy UpdateAccountPasswordPolicy"),
    ("iam", &[Group], Rejected, "\
        AddUserToGroup AttachGroupPolicy CreateGroup DeleteGroup DeleteGroupPolicy DetachGroupPolicy GetGroup \
        GetGroupPolicy ListAttachedGroupPolicies ListGroupPolicies PutGroupPolicy RemoveUserFromGroup UpdateGroup"),
    ("iam", &[Group, Role, User], Rejected, "\
        GetContextKeysForPrincipalPolicy ListPoliciesGrantingServiceAccess SimulatePrincipalPolicy"),
    ("iam", &[InstanceProfile], Rejected, "\
        AddRoleToInstanceProfile CreateInstanceProfile DeleteInstanceProfile GetInstanceProfile \
        ListInstanceProfileTags RemoveRoleFromInstanceProfile TagInstanceProfile UntagInstanceProfile"),
    ("iam", &[MfaDevice], Rejected, "\
        CreateVirtualMFADevice DeleteVirtualMFADevice ListMFADeviceTags TagMFADevice UntagMFADevice"),
    ("iam", &[OidcProvider], Rejected, "\
        AddClientIDToOpenIDConnectProvider CreateOpenIDConnectProvider DeleteOpenIDConnectProvider \
        GetOpenIDConnectProvider ListOpenIDConnectProviderTags RemoveClientIDFromOpenIDConnectProvider \
        TagOpenIDConnectProvider UntagOpenIDConnectProvider UpdateOpenIDConnectProviderThumbprint"),
    ("iam", &[Policy], Rejected, "\
        CreatePolicy CreatePolicyVersion DeletePolicy DeletePolicyVersion GetPolicy GetPolicyVersion \
        ListEntitiesForPolicy ListPolicyTags ListPolicyVersions SetDefaultPolicyVersion TagPolicy UntagPolicy"),
    ("iam", &[Role], Rejected, "\
        AttachRolePolicy CreateRole CreateServiceLinkedRole DeleteRole DeleteRolePermissionsBoundary DeleteRolePolicy \
        DeleteServiceLinkedRole DetachRolePolicy GetRole GetRolePolicy GetServiceLinkedRoleDeletionStatus \
        ListAttachedRolePolicies ListInstanceProfilesForRole ListRolePolicies ListRoleTags PassRole \
        PutRolePermissionsBoundary PutRolePolicy TagRole UntagRole UpdateAssumeRolePolicy UpdateRole \
        UpdateRoleDescription"),
    ("iam", &[User], Rejected, "\
        AttachUserPolicy CreateUser DeleteUser DeleteUserPermissionsBoundary DeleteUserPolicy DetachUserPolicy \
        GetUserPolicy ListAttachedUserPolicies ListGroupsForUser ListUserPolicies ListUserTags \
        PutUserPermissionsBoundary PutUserPolicy TagUser UntagUser UpdateUser"),
    ("iam", &[User, Root], Rejected, "\
        CreateAccessKey DeactivateMFADevice DeleteAccessKey DeleteLoginProfile EnableMFADevice GetAccessKeyLastUsed \
        GetLoginProfile GetMFADevice GetUser ListAccessKeys ListMFADevices ListSSHPublicKeys ListSigningCertificates \
        ResyncMFADevice UpdateAccessKey"),
    ("iam", &[User, Root, All], Rejected, "ListServiceSpecificCredentials"),
    ("kms", &[All], Accepted, "\
        ConnectCustomKeyStore CreateCustomKeyStore CreateKey DeleteCustomKeyStore DescribeCustomKeyStores \
        DisconnectCustomKeyStore GenerateRandom ListAliases ListKeys ListRetirableGrants UpdateCustomKeyStore"),
    ("kms", &[Key, Alias], Accepted, "\
        CancelKeyDeletion CreateAlias CreateGrant Decapsulate Decrypt DeleteAlias DeleteImportedKeyMaterial \
        DeriveSharedSecret DescribeKey DisableKey DisableKeyRotation EnableKey EnableKeyRotation Encapsulate Encrypt \
        GenerateDataKey GenerateDataKeyPair GenerateDataKeyPairWithoutPlaintext GenerateDataKeyWithoutPlaintext \
        GenerateMac GetKeyLastUsage GetKeyPolicy GetKeyRotationStatus GetParametersForImport GetPublicKey \
        ImportKeyMaterial ListGrants ListKeyPolicies ListKeyRotations ListResourceTags PutKeyPolicy ReEncryptFrom \
        ReEncryptTo ReplicateKey RetireGrant RevokeGrant RotateKeyOnDemand ScheduleKeyDeletion Sign UntagResource \
        UpdateAlias UpdateKeyDescription UpdatePrimaryRegion Verify VerifyMac"),
    ("kms", &[Key, Alias, All], Accepted, "TagResource"),
    ("lambda", &[Function], Accepted, "InvokeFunction"),
    ("lockstep", &[Cluster], Accepted, "DescribeAccount DescribeCluster ListQuotas RevokeSessions"),
    ("ram", &[All], Accepted, "\
        CreateResourceShare GetResourceShareAssociations GetResourceShareInvitations GetResourceShares \
        ListPermissions ListPrincipals ListResourceTypes ListResources"),
    ("ram", &[Share], Accepted, "\
        AssociateResourceShare DeleteResourceShare DisassociateResourceShare ListResourceSharePermissions \
        PromoteResourceShareCreatedFromPolicy TagResource UntagResource UpdateResourceShare"),
    ("ram", &[ShareInvitation], Accepted, "\
        AcceptResourceShareInvitation ListPendingInvitationResources RejectResourceShareInvitation"),
    ("ram", &[SharePermission], Accepted, "GetPermission"),
    ("rolesanywhere", &[All], Accepted, "ListCrls ListProfiles ListTrustAnchors"),
    ("rolesanywhere", &[All], Rejected, "CreateProfile CreateTrustAnchor ImportCrl"),
    ("rolesanywhere", &[Crl], Accepted, "GetCrl"),
    ("rolesanywhere", &[Crl], Rejected, "DeleteCrl DisableCrl EnableCrl UpdateCrl"),
    ("rolesanywhere", &[Crl, Profile, TrustAnchor], Accepted, "ListTagsForResource"),
    ("rolesanywhere", &[Crl, Profile, TrustAnchor], Rejected, "UntagResource"),
    ("rolesanywhere", &[Crl, Profile, TrustAnchor, All], Rejected, "TagResource"),
    ("rolesanywhere", &[Profile], Accepted, "GetProfile"),
    ("rolesanywhere", &[Profile], Rejected, "\
        DeleteAttributeMapping DeleteProfile DisableProfile EnableProfile PutAttributeMapping UpdateProfile"),
    ("rolesanywhere", &[TrustAnchor], Accepted, "GetTrustAnchor"),
    ("rolesanywhere", &[TrustAnchor], Rejected, "\
        CreateSession DeleteTrustAnchor DisableTrustAnchor EnableTrustAnchor UpdateTrustAnchor"),
    ("secretsmanager", &[All], Accepted, "BatchGetSecretValue GetRandomPassword ListSecrets"),
    ("secretsmanager", &[Secret], Accepted, "\
        AcceptCrossAccountReplication AssociateCrossAccountReplica CancelRotateSecret CreateSecret \
        DeleteResourcePolicy DeleteSecret DescribeSecret DisassociateCrossAccountReplica GetResourcePolicy \
        GetSecretValue ListResourcePolicies ListSecretVersionIds PutSecretValue RemoveRegionsFromReplication \
        ReplicateSecretToRegions RestoreSecret RotateSecret StopReplicationToReplica TagResource UntagResource \
        UpdateSecret UpdateSecretVersionStage"),
    // AWS does not have this action.
    ("secretsmanager", &[Secret], Accepted, "DestroySecretVersion"),
    ("secretsmanager", &[Secret, All], Accepted, "PutResourcePolicy ValidateResourcePolicy"),
    ("SNS", &[All], Accepted, "ListSubscriptions ListTopics"),
    ("SNS", &[Topic], Accepted, "\
        AddPermission ConfirmSubscription CreateTopic DeleteTopic GetSubscriptionAttributes GetTopicAttributes \
        ListSubscriptionsByTopic ListTagsForResource RemovePermission SetSubscriptionAttributes SetTopicAttributes \
        Subscribe TagResource Unsubscribe UntagResource"),
    ("SNS", &[Topic, All], Accepted, "Publish"),
    ("ssm", &[All], Accepted, "DescribeParameters"),
    ("ssm", &[Parameter], Accepted, "\
        AddTagsToResource DeleteParameter DeleteParameters DeleteResourcePolicy GetParameterHistory \
        GetParametersByPath GetResourcePolicies LabelParameterVersion ListTagsForResource PutParameter \
        PutResourcePolicy RemoveTagsFromResource UnlabelParameterVersion"),
    ("ssm", &[Parameter, All], Accepted, "GetParameter GetParameters"),
    ("ssm", &[ServiceSetting], Accepted, "GetServiceSetting ResetServiceSetting UpdateServiceSetting"),
    ("sts", &[All], Accepted, "DecodeAuthorizationMessage GetAccessKeyInfo"),
    ("sts", &[FederatedUser], Rejected, "GetFederationToken"),
    ("sts", &[Role], Rejected, "AssumeRole AssumeRoleWithWebIdentity SetSourceIdentity"),
    ("sts", &[Role, FederatedUser], Rejected, "TagSession"),
    ("tag", &[All], Accepted, "GetResources"),
];

/// The types of resources of an action such as `kms:Encrypt`. Empty for an unknown action.
pub fn resource_types(action: &str) -> &'static [ResourceType] {
    static BY_ACTION: LazyLock<HashMap<String, &[ResourceType], FixedState>> = LazyLock::new(|| rows().collect());
    BY_ACTION.get(action).copied().unwrap_or_default()
}

/// The table's own string for an action such as `kms:Encrypt`. `None` for an unknown action.
pub fn known_action(action: &str) -> Option<&'static str> {
    static NAMES: LazyLock<BTreeSet<String>> = LazyLock::new(|| rows().map(|(name, _)| name).collect());
    NAMES.get(action).map(String::as_str)
}

/// The rights of bearer tokens to an operation. `service` is the name in signatures. `None` if the table lacks the operation.
pub fn token_rights(service: &str, operation: &str) -> Option<Tokens> {
    static BY_OPERATION: LazyLock<HashMap<(&str, &str), Tokens, FixedState>> = LazyLock::new(|| {
        let actions = ACTIONS.iter().map(|&(service, _, tokens, names)| (service, tokens, names));
        let mut by_operation = HashMap::default();
        for (service, tokens, names) in actions.chain(OTHER_OPERATIONS.iter().copied()) {
            for name in names.split_whitespace() {
                by_operation.insert((service, name), tokens);
            }
        }
        by_operation
    });

    // For these services, the prefix of the actions differs from the signing name.
    let prefix = match service {
        "monitoring" => "cloudwatch",
        "sns" => "SNS",
        "tagging" => "tag",
        other => other,
    };
    BY_OPERATION.get(&(prefix, operation)).copied()
}

/// Each action, such as `kms:Encrypt`, with its types of resources.
pub(crate) fn rows() -> impl Iterator<Item = (String, &'static [ResourceType])> {
    ACTIONS.iter().flat_map(|&(service, types, _, actions)| {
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
