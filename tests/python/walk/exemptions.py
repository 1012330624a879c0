"""The operations and commands that are no step, each with its reason. `test_walk_steps.py` checks this list against the program.

An operation whose name begins with one of `READ_VERBS` changes nothing, and needs no entry.
"""

READ_VERBS = ("BatchGet", "Describe", "Get", "List")

UNRELATED = "touches no value, key or guard"
ONLY_READS = "changes nothing, and returns no value"
USES_A_KEY = "uses a key for the caller's own data, and changes neither the key nor a value"
OTHER_ATTACHMENT = "attaches the same statements in another way than PutUserPolicy. The tests of IAM compare these with real calls"
IDENTITY = "creates or ends an identity or its credentials. The walk follows one user with one access key"
SHARE = "admits a reader of another account, or ends that. The walk has no such reader, and `test_ram_shares.py` has"
KEY_MATERIAL = "needs a kind of key that the walk does not have. Its effect on a value is that of DisableKey or EnableKey"
CLUSTER = "manages nodes, seals or logs, which the tests of `cluster` and `chaos` follow with their own checks of all values"
FORK = "needs a lost or forked cluster. `tests/faulty` has those"


def operations(service, names):
    return [f"{service}:{name}" for name in names.split()]


def commands(parent, names):
    return [f"{parent} {name}".strip() for name in names.split()]


#: Pairs of a reason and of the operations that it exempts. A service has the name of its directory in proto/api.
OPERATIONS = [
    ("the set-up of a walk calls it, and it changes no value or guard that exists", ["kms:CreateKey"]),
    (USES_A_KEY, operations("kms", """
        Decapsulate Decrypt DeriveSharedSecret Encapsulate Encrypt GenerateDataKey GenerateDataKeyPair GenerateDataKeyPairWithoutPlaintext
        GenerateDataKeyWithoutPlaintext GenerateMac GenerateRandom ReEncrypt Sign Verify VerifyMac""")),
    (KEY_MATERIAL, operations("kms", """
        ConnectCustomKeyStore CreateCustomKeyStore DeleteCustomKeyStore DisconnectCustomKeyStore UpdateCustomKeyStore
        DeleteImportedKeyMaterial ImportKeyMaterial ReplicateKey UpdatePrimaryRegion""")),
    ("has the effect of RevokeGrant", ["kms:RetireGrant"]),
    ("only schedules what RotateKeyOnDemand does", operations("kms", "DisableKeyRotation EnableKeyRotation")),
    (UNRELATED, ["kms:UpdateKeyDescription", *operations("ssm", "ResetServiceSetting UpdateServiceSetting")]),
    (ONLY_READS, ["secretsmanager:ValidateResourcePolicy", "secret_versions:ProbeSecretLogin", "cloudformation:ValidateTemplate"]),
    (ONLY_READS, [*operations("access_review", "CheckPolicy PlanAccess"), "sts:DecodeAuthorizationMessage"]),
    (ONLY_READS, operations("iam", "GenerateCredentialReport SimulateCustomPolicy SimulatePrincipalPolicy")),
    ("is a stream, which `chaos` checks against revocations", ["watch:Watch", "secret_watch:Watch", "follow:FollowCertificate"]),
    ("the step ExecuteChangeSet begins with it", ["cloudformation:CreateChangeSet"]),
    ("starts the rollback that a failed UpdateStack has, at a moment that no seed can repeat", ["cloudformation:CancelUpdateStack"]),
    (UNRELATED, operations("cloudformation", "DeleteChangeSet UpdateTerminationProtection")),
    (OTHER_ATTACHMENT, operations("iam", """
        AddUserToGroup AttachGroupPolicy AttachRolePolicy AttachUserPolicy CreateGroup CreatePolicy CreatePolicyVersion DeleteGroup
        DeleteGroupPolicy DeletePolicy DeletePolicyVersion DeleteRolePermissionsBoundary DeleteRolePolicy DeleteUserPermissionsBoundary
        DetachGroupPolicy DetachRolePolicy DetachUserPolicy PutGroupPolicy PutRolePermissionsBoundary PutRolePolicy
        PutUserPermissionsBoundary RemoveUserFromGroup SetDefaultPolicyVersion UpdateGroup""")),
    (IDENTITY, operations("iam", """
        AddClientIDToOpenIDConnectProvider AddRoleToInstanceProfile CreateAccessKey CreateInstanceProfile CreateOpenIDConnectProvider
        CreateRole CreateServiceLinkedRole CreateUser CreateVirtualMFADevice DeactivateMFADevice DeleteAccessKey DeleteInstanceProfile
        DeleteLoginProfile DeleteOpenIDConnectProvider DeleteRole DeleteServiceLinkedRole DeleteUser DeleteVirtualMFADevice
        EnableMFADevice RemoveClientIDFromOpenIDConnectProvider RemoveRoleFromInstanceProfile ResyncMFADevice TagRole TagUser UntagRole
        UntagUser UpdateAccessKey UpdateAssumeRolePolicy UpdateOpenIDConnectProviderThumbprint UpdateRole UpdateUser""")),
    (UNRELATED, operations("iam", """
        CreateAccountAlias DeleteAccountAlias DeleteAccountPasswordPolicy SetSecurityTokenServicePreferences TagInstanceProfile
        TagMFADevice TagOpenIDConnectProvider TagPolicy UntagInstanceProfile UntagMFADevice UntagOpenIDConnectProvider UntagPolicy
        UpdateAccountPasswordPolicy UpdateRoleDescription""")),
    (IDENTITY, [*operations("sts", "AssumeRole AssumeRoleWithWebIdentity"), "exchange:ExchangeToken", "access_review:OffboardPerson"]),
    (IDENTITY, operations("signin", """
        AssumeRoleWithSignIn DeleteSignInProvider EndSignIn FinishSignIn PutSignInDeviceClient PutSignInProvider RevokeSessions
        StartSignIn""")),
    (IDENTITY, operations("rolesanywhere", """
        CreateProfile CreateTrustAnchor DeleteAttributeMapping DeleteCrl DeleteProfile DeleteTrustAnchor DisableCrl
        DisableProfile DisableTrustAnchor EnableCrl EnableProfile EnableTrustAnchor ImportCrl PutAttributeMapping TagResource
        UntagResource UpdateCrl UpdateProfile UpdateTrustAnchor""")),
    (SHARE, operations("ram", """
        AcceptResourceShareInvitation AssociateResourceShare CreateResourceShare DeleteResourceShare DisassociateResourceShare
        PromoteResourceShareCreatedFromPolicy RejectResourceShareInvitation TagResource UntagResource UpdateResourceShare""")),
    (UNRELATED, operations("acm", """
        AddTagsToCertificate CreateAcmeDomainValidation CreateAcmeEndpoint CreateAcmeExternalAccountBinding DeleteAcmeDomainValidation
        DeleteAcmeEndpoint DeleteAcmeExternalAccountBinding DeleteCertificate ExportCertificate ImportCertificate PutAccountConfiguration
        RemoveTagsFromCertificate RenewCertificate RequestCertificate ResendValidationEmail RevokeAcmeAccount
        RevokeAcmeExternalAccountBinding RevokeCertificate SearchCertificates TagResource UntagResource UpdateAcmeDomainValidation
        UpdateAcmeEndpoint UpdateCertificateOptions""")),
    (UNRELATED, operations("acmpca", """
        BatchCreateCertificateAuthorityReplica CreateCertificateAuthority CreateCertificateAuthorityAuditReport
        CreateCertificateAuthorityReplica CreatePermission DeleteCertificateAuthority DeletePermission DeletePolicy
        ImportCertificateAuthorityCertificate IssueCertificate PutPolicy RestoreCertificateAuthority RevokeCertificate
        TagCertificateAuthority UntagCertificateAuthority UpdateCertificateAuthority""")),
    (UNRELATED, operations("cloudtrail", """
        AddTags CreateTrail DeleteTrail LookupEvents PutEventSelectors RemoveTags StartLogging StopLogging UpdateTrail""")),
    (UNRELATED, operations("cloudwatch", """
        DeleteAlarms DisableAlarmActions EnableAlarmActions PutMetricAlarm PutMetricData SetAlarmState TagResource UntagResource""")),
    (UNRELATED, operations("events", """
        CreateEventBus DeleteEventBus DeleteRule DisableRule EnableRule PutEvents PutPermission PutRule PutTargets RemovePermission
        RemoveTargets TagResource TestEventPattern UntagResource UpdateEventBus""")),
    (UNRELATED, operations("sns", """
        AddPermission ConfirmSubscription CreateTopic DeleteTopic Publish PublishBatch RemovePermission SetSubscriptionAttributes
        SetTopicAttributes Subscribe TagResource Unsubscribe UntagResource""")),
]

#: Pairs of a reason and of the commands that it exempts.
COMMANDS = [
    (ONLY_READS, ["secret list", "parameter list", "key list", *commands("access", "history list")]),
    (ONLY_READS, [*commands("", "completions events explain man status whoami"), *commands("audit", "export print verify")]),
    (ONLY_READS, ["operator backup list", "operator crypto-inventory", "operator snapshot inspect", "operator support-bundle"]),
    (USES_A_KEY, [*commands("key", "decrypt encrypt sign verify"), "kubernetes-kms"]),
    (UNRELATED, ["accept", "setup", "key create", "certificate follow", *commands("operator quota", "profile recount reset")]),
    (UNRELATED, commands("operator rate", "reset set")),
    ("writes only values of its own, below a new path", commands("", "bench check")),
    (IDENTITY, [*commands("", "credentials login logout token vault-token"), "sessions revoke", "operator account revoke-sessions"]),
    (IDENTITY, [*commands("sso", "connect disconnect list"), "operator user create", *commands("operator account", "create list")]),
    (IDENTITY, commands("operator credential", "create delete disable enable list report")),
    ("asks for the loss of a whole account. `tests/cluster/account_closure.rs` has that", commands("operator account", "close closure")),
    ("sets the organization, on which no guard of the walk depends", ["operator account set"]),
    (CLUSTER, [*commands("", "dev server"), *commands("zone", "delay heal kill list partition pause")]),
    (CLUSTER, commands("operator", """
        accept-audit-loss init join promote reload remove renew-certificate replace rotate-audit-key rotate-ca rotate-keyring seal-key
        shred token transfer unseal""")),
    (CLUSTER, [*commands("operator seal", "migrate shares status"), *commands("operator time", "confirm reset"), "operator upgrade plan"]),
    (FORK, [*commands("operator", "connect-copy rebuild reconnect recover"), *commands("operator site", "drill promote switchover")]),
    (FORK, [*commands("operator lost-writes", "discard merge"), *commands("operator region", "dismiss list merge remove")]),
    (FORK, ["operator snapshot restore"]),
]
