//! The list of tables: the first byte of every row's key. Append-only; a retired number stays reserved.

/// Declares the tables, each with its number and its name.
macro_rules! tables {
    ($($(#[$doc:meta])+ $name:ident = $number:literal,)+) => {
        /// A table. Rows of tables marked *cluster* are not under an account.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[repr(u8)]
        pub enum Table {
            $($(#[$doc])+ $name = $number,)+
        }

        impl Table {
            /// Every table, by its number.
            pub const ALL: &[Self] = &[$(Self::$name,)+];

            /// The table of the row with this key. `None` if this version has no such table.
            pub fn of_row(key: &[u8]) -> Option<Self> {
                match key.first()? {
                    $($number => Some(Self::$name),)+
                    _ => None,
                }
            }

            /// The name of the table with this number. `None` if this version has no such table.
            pub fn name_of(number: u8) -> Option<&'static str> {
                match number {
                    $($number => Some(stringify!($name)),)+
                    _ => None,
                }
            }
        }
    };
}

tables! {
    /// *Cluster*: one record per setting: the cluster, the keyring, the last applied time.
    Settings = 1,
    /// *Cluster*: request id → outcome, and a queue of them per account.
    Requests = 2,
    /// *Cluster*: account → access version.
    AccessVersions = 3,
    /// *Cluster*: access key id → account.
    AccessKeys = 4,
    /// *Cluster*: KMS key id → account.
    KeyDirectory = 5,
    /// *Cluster*: scheduled commands, by time.
    Due = 6,
    /// *Cluster*: emitted events, by position.
    Events = 7,
    /// *Cluster*: node id → node record, for every node that was ever admitted.
    Nodes = 8,
    /// *Cluster*: join token id → the node that it admitted, until the token would have expired.
    JoinTokens = 9,
    /// *Cluster*: the quota profile, and per account the limits that an operator set.
    QuotaLimits = 10,
    /// *Cluster*: per account, the use of each counted quota.
    QuotaUse = 11,
    /// *Cluster*: account alias → account.
    AccountAliases = 12,
    /// *Cluster*: the key that signs the nodes' audit trails, and the last known block of each trail.
    AuditTrails = 13,
    /// *Cluster*: deleted KMS keys, first those whose material can still be opened on some disk, by time.
    DeletedKeys = 14,
    /// *Cluster*: scheduled backups and their keys, by time. No backup contains this table.
    Backups = 15,
    /// IAM: accounts.
    IamAccounts = 16,
    /// IAM: credentials of an account.
    IamCredentials = 17,
    /// IAM users: account, name in lower case.
    IamUsers = 18,
    /// IAM groups: account, name in lower case.
    IamGroups = 19,
    /// Members of groups: account, group in lower case, user in lower case.
    IamGroupMembers = 20,
    /// IAM roles: account, name in lower case.
    IamRoles = 21,
    /// Customer managed policies: account, name in lower case.
    IamPolicies = 22,
    /// Users, groups and roles with a managed policy: account, the policy's ARN, a letter for the use, name in lower case.
    IamPolicyUses = 23,
    /// Identity providers: account, name.
    IamProviders = 24,
    /// When access keys and roles were last used: account, access key id or unique id of the role.
    IamLastUses = 25,
    /// IAM instance profiles: account, name in lower case.
    IamInstanceProfiles = 26,
    /// IAM: the account's alias.
    IamAccountAliases = 27,
    /// *Cluster*: account → number of the last change of its identities.
    IdentityChanges = 28,
    /// *Cluster*: Region → position of its copy of the identities.
    IdentityCopies = 29,
    /// *Cluster*: position of this cluster's copy, rows of accounts that are not complete yet, and the versions of accounts.
    CopiedIdentities = 30,
    /// IAM: the account's latest credential report.
    IamCredentialReports = 31,
    /// KMS: keys.
    KmsKeys = 32,
    /// KMS: key material versions, sealed.
    KmsMaterial = 33,
    /// KMS: aliases.
    KmsAliases = 34,
    /// KMS: the aliases of each key, by key and name.
    KmsKeyAliases = 35,
    /// KMS: grants of each key, by key and grant id.
    KmsGrants = 36,
    /// KMS: the grants of each grantee, by key, grantee and a pair of the constraint.
    KmsGrantees = 37,
    /// KMS: the grants that a principal may retire, under the principal's account.
    KmsRetirableGrants = 38,
    /// KMS: custom key stores, by id.
    KmsKeyStores = 39,
    /// KMS: the keys of each custom key store, by store and the id that the key has there.
    KmsStoredKeys = 40,
    /// KMS: the last use of each key.
    KmsKeyUses = 41,
    /// KMS: key material from the other side of a fork, sealed, by key, version and id. It only decrypts.
    KmsForkedMaterial = 42,
    /// Parameter Store: parameters, newest version inline.
    SsmParameters = 48,
    /// Parameter Store: previous versions of a parameter.
    SsmParameterVersions = 49,
    /// Service settings of Parameter Store.
    SsmServiceSettings = 50,
    /// Parameter Store: parameters with a resource policy, by the policy's id.
    SsmParameterPolicies = 51,
    /// Secrets Manager: secrets.
    Secrets = 64,
    /// Secrets Manager: versions of a secret, their values sealed.
    SecretVersions = 65,
    /// RAM: shares.
    Shares = 80,
    /// RAM: the shares of each resource, by service and resource.
    SharedResources = 81,
    /// RAM: the resources of each share.
    ShareResources = 82,
    /// RAM: the principals of each share.
    ShareRecipients = 83,
    /// RAM: the shares that accounts receive: receiver, owner, share.
    SharesReceived = 84,
    /// RAM: the shares that were created with a client token, by token.
    ShareTokens = 85,
    /// Private CA: certificate authorities.
    Authorities = 96,
    /// Private CA: issued certificates, by authority and serial number.
    IssuedCertificates = 97,
    /// Private CA: revoked certificates, by authority and serial number.
    RevokedCertificates = 98,
    /// Private CA: the idempotency tokens of five minutes.
    AuthorityTokens = 99,
    /// Private CA: audit reports, by authority and id.
    AuditReports = 100,
    /// *Cluster*: the certificate authorities of Private CA, by id and by the hashes of their public keys.
    AuthorityNames = 101,
    /// *Cluster*: the certificates of Private CA, first the valid and then the expired ones, by their expiry.
    CertificateExpiries = 102,
    /// Private CA: the number of valid certificates, by authority.
    CertificateCounts = 103,
    /// Certificate Manager: certificates.
    AcmCertificates = 112,
    /// Certificate Manager: private keys, sealed, and chains.
    AcmKeys = 113,
    /// Certificate Manager: the idempotency tokens of an hour.
    AcmRequests = 114,
    /// Certificate Manager: the configuration of accounts.
    AcmAccounts = 115,
    /// *Cluster*: Certificate Manager's accounts at ACME servers, by the server's directory.
    AcmIssuers = 116,
    /// Certificate Manager: ACME endpoints.
    AcmeEndpoints = 120,
    /// Certificate Manager: the resources of an ACME endpoint, by endpoint, kind and id.
    AcmeRecords = 121,
    /// *Cluster*: names of the resources of an ACME endpoint, by endpoint.
    AcmeNames = 122,
    /// CloudTrail: trails, by name.
    Trails = 128,
    /// How far each trail was delivered, by name.
    TrailDeliveries = 129,
    /// *Cluster*: the key that signs digests of log files.
    TrailKeys = 130,
    /// EventBridge: buses, by name.
    EventBuses = 144,
    /// EventBridge: rules, by bus and name.
    EventRules = 145,
    /// EventBridge: targets, by bus, rule and id.
    EventTargets = 146,
    /// EventBridge: the newest events that were given up, by number.
    UndeliveredEvents = 147,
    /// *Cluster*: the position of the last event that was matched with the rules. By account: where calls were looked for.
    EventsRouted = 148,
    /// SNS: topics, by name.
    SnsTopics = 149,
    /// SNS: subscriptions, by topic and id. The account is the topic's.
    SnsSubscriptions = 150,
    /// SNS: the subscriptions that an account owns: account of the topic, topic, id.
    SnsSubscribers = 151,
    /// SNS: the position of a topic's last message in the event log, by topic.
    SnsLastMessages = 152,
    /// *Cluster*: the key that signs notifications of SNS.
    SnsSigner = 153,
    /// *Cluster*: what each account has in the event log, and the positions of its events.
    EventShares = 154,
    /// SNS: the number of topics, by account.
    SnsTopicCounts = 155,
    /// SNS: how far each confirmed subscription has got in the event log, by topic and id. The account is the topic's.
    SnsProgress = 156,
    /// CloudWatch: metrics, by namespace, name and dimensions.
    Metrics = 176,
    /// CloudWatch: the data points of a metric, by its number and hour.
    MetricPoints = 177,
    /// *Cluster*: CloudWatch's own state, and per account the number of its metrics and its rate of writes.
    MetricCounts = 178,
    /// CloudWatch: alarms, by name.
    Alarms = 179,
    /// CloudWatch: history of alarms, by number.
    AlarmHistory = 180,
    /// *Cluster*: how often an alarm was configured.
    AlarmConfigurations = 181,
    /// IAM: the account's password policy.
    IamPasswordPolicies = 192,
    /// IAM: virtual MFA devices, by serial number.
    IamMfaDevices = 193,
    /// IAM: the latest code of each MFA device, and its wrong ones, by serial number.
    IamMfaUses = 194,
    /// The number and size of an account's rows in another table, by its number.
    TableSizes = 195,
    /// IAM: the settings of single sign-on, by the provider's URL.
    IamSignInProviders = 196,
    /// IAM: the people and roles whose sessions were revoked.
    IamRevocations = 197,
/// IAM: the people who have signed in, by name.
IamPeople = 198,
    /// Roles Anywhere: trust anchors, profiles and revocation lists, by kind and id.
    TrustResources = 208,
    /// Roles Anywhere: the revocation lists of each trust anchor.
    AnchorCrls = 209,
    /// The public keys that trust anchors have, by their hash and the anchor.
    AnchoredKeys = 210,
    /// CloudFormation: stacks, by id.
    Stacks = 224,
    /// CloudFormation: the stacks that are not deleted, by name.
    StackNames = 225,
    /// CloudFormation: the key of each stack, sealed.
    StackKeys = 226,
    /// CloudFormation: templates, resources, events and change sets, by stack, kind and name. They are encrypted with the stack's key.
    StackParts = 227,
    /// CloudFormation: exports, by name.
    StackExports = 228,
    /// CloudFormation: the stacks that import each export.
    StackImports = 229,
    /// *Cluster*: the request ids whose outcomes do not expire, and their number.
    PinnedRequests = 230,
    /// *Cluster*: fork and key of a row → hash of the row before its first change in that incarnation.
    OriginalRows = 231,
    /// *Cluster*: backups that a previous incarnation saved without this one, and their keys. No backup contains this table.
    InheritedBackups = 232,
    /// *Cluster*: keys that only present members have, sealed, by number.
    MembershipKeys = 233,
    /// *Cluster*: account → the bytes of its rows, and how far the rows are counted.
    StoredBytes = 234,
    /// Due commands that wait until the account is active, by their key in [`Table::Due`].
    ParkedDue = 237,
    /// *Cluster*: account → how far this Region has got with its closure.
    AccountClosures = 240,
    /// *Cluster*: public key of a set of shares → its MAC key, sealed.
    SharesMacKeys = 248,
}
