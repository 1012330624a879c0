//! The sources of a permission. Each gets a caller and resources of its own, and one call that revokes it.

use crate::{ACCOUNT, Cluster};
use anyhow::{Context as _, Result};
use client::{CallError, Client, Credentials};
use proto::ram::v1 as ram;
use proto::sign_in::v1::RevokeSessionsRequest;
use serde_json::{Value, json};

/// The account with which keys are shared. No other load may use it, because a root user has only two access keys.
const OTHER_ACCOUNT: &str = "121212121212";

/// Something that a permission depends on, and that can change.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Source {
    /// A user's access key is deactivated.
    AccessKey,
    /// A user's managed policy is detached.
    AttachedPolicy,
    /// A user gets an inline Deny.
    UserPolicy,
    /// The policy of a user's group changes.
    GroupPolicy,
    /// A user leaves a group.
    GroupMembership,
    /// The document of a permissions boundary changes.
    Boundary,
    /// A user loses the tag that its policy requires.
    PrincipalTag,
    /// The policy of a session's role changes.
    RolePolicy,
    /// The sessions of a role are revoked.
    RoleSession,
    /// The managed policy of a role's session changes.
    SessionPolicy,
    /// The managed policy of a role's session is deleted.
    DeletedSessionPolicy,
    /// The managed policy of a federated user's session changes.
    FederatedSessionPolicy,
    /// A secret loses the tag that a policy requires.
    ResourceTag,
    /// The policy of a secret is deleted.
    SecretPolicy,
    /// The policy of a key no longer names a user.
    KeyPolicy,
    /// A grant is revoked.
    Grant,
    /// A resource share is deleted.
    Share,
}

impl Source {
    pub(super) const ALL: [Self; 17] = [
        Self::AccessKey,
        Self::AttachedPolicy,
        Self::UserPolicy,
        Self::GroupPolicy,
        Self::GroupMembership,
        Self::Boundary,
        Self::PrincipalTag,
        Self::RolePolicy,
        Self::RoleSession,
        Self::SessionPolicy,
        Self::DeletedSessionPolicy,
        Self::FederatedSessionPolicy,
        Self::ResourceTag,
        Self::SecretPolicy,
        Self::KeyPolicy,
        Self::Grant,
        Self::Share,
    ];
}

/// A call in AWS JSON or AWS Query.
#[derive(Clone)]
pub(super) struct Request {
    service: &'static str,
    pub operation: &'static str,
    body: Value,
}

impl Request {
    pub(super) async fn send(&self, client: &Client) -> Result<Value, CallError> {
        let response = client.call(self.service, self.operation, &self.body).await?;

        // GetValues has the error of a read in its result.
        let error = &response["Results"][0]["Error"];
        match error["Code"].as_str() {
            Some(code) => Err(CallError::Refused { code: code.to_owned(), message: error["Message"].to_string() }),
            None => Ok(response),
        }
    }

    /// Returns the call as the only step of an atomic read or write. KMS has no steps.
    fn as_step(&self) -> Option<Self> {
        let steps = json!([{self.operation: self.body}]);
        match (self.service, self.operation.starts_with("Get")) {
            ("kms", _) => None,
            (_, true) => Some(request("lockstep", "GetValues", json!({"Reads": steps}))),
            (_, false) => Some(request("lockstep", "WriteValues", json!({"Writes": steps}))),
        }
    }
}

enum Revocation {
    Call(Request),
    Sessions(RevokeSessionsRequest),
    Share(ram::DeleteResourceShareRequest),
}

/// A caller whose permission depends on one source.
pub struct Permission {
    pub(super) source: Source,
    /// The caller's client of each node.
    pub clients: Vec<Client>,
    /// Calls that need the permission.
    pub(super) requests: Vec<Request>,
    name: String,
    revocation: Revocation,
}

impl Permission {
    /// Creates the caller and its resources.
    pub async fn create(cluster: &Cluster, source: Source) -> Result<Self> {
        let mut setup = Setup::new(cluster).await?;
        let revocation = setup.allow(source).await.with_context(|| format!("failed to set up {source:?}"))?;
        let clients = cluster.members().map(|node| setup.client(node)).collect::<Result<_>>()?;
        let steps = setup.requests.iter().filter_map(Request::as_step);
        let requests = setup.requests.iter().cloned().chain(steps).collect();
        Ok(Self { source, clients, requests, name: setup.name, revocation })
    }

    /// Revokes the permission with a client of the root user.
    pub async fn revoke(&self, root: &Client) -> Result<()> {
        match &self.revocation {
            Revocation::Call(request) => request.send(root).await.map(drop)?,
            Revocation::Sessions(request) => root.sign_in().revoke_sessions(request.clone()).await.map(drop)?,
            Revocation::Share(request) => root.ram().delete_resource_share(request.clone()).await.map(drop)?,
        }
        Ok(())
    }

    /// The version of the caller's parameter. Only callers whose source is in IAM write it.
    pub(super) async fn parameter_version(&self, root: &Client) -> Result<u64> {
        let response = root.call("ssm", "GetParameter", &json!({"Name": self.name})).await?;
        response["Parameter"]["Version"].as_u64().context("a parameter has a version")
    }
}

struct Setup<'a> {
    cluster: &'a Cluster,
    root: Client,
    /// The name of the user, and of everything else that is created.
    name: String,
    credentials: Credentials,
    requests: Vec<Request>,
}

impl<'a> Setup<'a> {
    /// Creates a user without permissions, who wants to read and write a parameter.
    async fn new(cluster: &'a Cluster) -> Result<Self> {
        let root = cluster.client(0);
        let name = format!("revoked-{:x}", uuid::Uuid::new_v4().as_u64_pair().0);
        root.call("iam", "CreateUser", &json!({"UserName": name})).await?;
        let created = root.call("iam", "CreateAccessKey", &json!({"UserName": name})).await?;

        let read = request("ssm", "GetParameter", json!({"Name": name}));
        let write =
            request("ssm", "PutParameter", json!({"Name": name, "Value": "v", "Type": "String", "Overwrite": true}));
        write.send(&root).await?;
        Ok(Self { cluster, root, name, credentials: credentials(&created["AccessKey"])?, requests: vec![read, write] })
    }

    /// Gives the permission, and returns what revokes it.
    async fn allow(&mut self, source: Source) -> Result<Revocation> {
        let name = self.name.clone();
        let policy_arn = self.arn("policy");
        let deny_version = json!({"PolicyArn": policy_arn, "PolicyDocument": everything("Deny"), "SetAsDefault": true});
        let change_managed_policy = iam("CreatePolicyVersion", deny_version);
        let membership = json!({"GroupName": name, "UserName": name});

        let revocation = match source {
            Source::AccessKey => {
                self.send(self.user_policy(&everything("Allow"))).await?;
                let id = &self.credentials.access_key_id;
                iam("UpdateAccessKey", json!({"UserName": name, "AccessKeyId": id, "Status": "Inactive"}))
            }
            Source::AttachedPolicy | Source::UserPolicy => {
                let attachment = json!({"UserName": name, "PolicyArn": policy_arn});
                self.create_managed_policy().await?;
                self.send(iam("AttachUserPolicy", attachment.clone())).await?;
                match source {
                    Source::AttachedPolicy => iam("DetachUserPolicy", attachment),
                    _ => self.user_policy(&everything("Deny")),
                }
            }
            Source::GroupPolicy | Source::GroupMembership => {
                let group_policy = |effect| self.inline_policy("PutGroupPolicy", "GroupName", &everything(effect));
                self.send(iam("CreateGroup", json!({"GroupName": name}))).await?;
                self.send(group_policy("Allow")).await?;
                self.send(iam("AddUserToGroup", membership.clone())).await?;
                if source == Source::GroupPolicy {
                    group_policy("Deny")
                } else {
                    iam("RemoveUserFromGroup", membership)
                }
            }
            Source::Boundary => {
                let boundary = json!({"UserName": name, "PermissionsBoundary": policy_arn});
                self.create_managed_policy().await?;
                self.send(self.user_policy(&everything("Allow"))).await?;
                self.send(iam("PutUserPermissionsBoundary", boundary)).await?;
                change_managed_policy
            }
            Source::PrincipalTag => {
                self.send(self.user_policy(&allow_if_tagged("aws:PrincipalTag/team"))).await?;
                self.send(iam("TagUser", json!({"UserName": name, "Tags": tags()}))).await?;
                iam("UntagUser", json!({"UserName": name, "TagKeys": ["team"]}))
            }
            Source::RolePolicy => {
                self.assume_role().await?;
                self.inline_policy("PutRolePolicy", "RoleName", &everything("Deny"))
            }
            Source::RoleSession => {
                self.assume_role().await?;
                return Ok(Revocation::Sessions(RevokeSessionsRequest { role_name: Some(name), person: None }));
            }
            Source::SessionPolicy => {
                self.assume_role().await?;
                change_managed_policy
            }
            Source::DeletedSessionPolicy => {
                self.assume_role().await?;
                iam("DeletePolicy", json!({"PolicyArn": policy_arn}))
            }
            Source::FederatedSessionPolicy => {
                self.send(self.user_policy(&everything("Allow"))).await?;
                self.start_session("GetFederationToken", json!({"Name": name})).await?;
                change_managed_policy
            }
            Source::ResourceTag => {
                self.create_secret().await?;
                self.send(self.user_policy(&allow_if_tagged("aws:ResourceTag/team"))).await?;
                request("secretsmanager", "UntagResource", json!({"SecretId": name, "TagKeys": ["team"]}))
            }
            Source::SecretPolicy => {
                let policy =
                    json!({"SecretId": name, "ResourcePolicy": open_to("secretsmanager:*", &[&self.arn("user")])});
                self.create_secret().await?;
                self.send(request("secretsmanager", "PutResourcePolicy", policy)).await?;
                request("secretsmanager", "DeleteResourcePolicy", json!({"SecretId": name}))
            }
            Source::KeyPolicy => {
                let key = self.create_key(&[ACCOUNT, &self.arn("user")]).await?;
                request("kms", "PutKeyPolicy", json!({"KeyId": key, "Policy": open_to("kms:*", &[ACCOUNT])}))
            }
            Source::Grant => {
                let key = self.create_key(&[ACCOUNT]).await?;
                let grant = json!({"KeyId": key, "GranteePrincipal": self.arn("user"), "Operations": ["Encrypt"]});
                let created = self.send(request("kms", "CreateGrant", grant)).await?;
                request("kms", "RevokeGrant", json!({"KeyId": key, "GrantId": created["GrantId"]}))
            }
            Source::Share => return self.share_key().await,
        };
        Ok(Revocation::Call(revocation))
    }

    /// Makes the caller a session of a role that may do everything.
    async fn assume_role(&mut self) -> Result<()> {
        let trust =
            policy(&json!({"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"AWS": self.arn("user")}}));
        self.send(iam("CreateRole", json!({"RoleName": self.name, "AssumeRolePolicyDocument": trust}))).await?;
        self.send(self.inline_policy("PutRolePolicy", "RoleName", &everything("Allow"))).await?;
        self.start_session("AssumeRole", json!({"RoleArn": self.arn("role"), "RoleSessionName": "test"})).await
    }

    /// Makes the caller a session with a managed session policy.
    async fn start_session(&mut self, operation: &str, mut body: Value) -> Result<()> {
        self.create_managed_policy().await?;
        body["PolicyArns"] = json!([{"arn": self.arn("policy")}]);
        let started = self.client(0)?.call("sts", operation, &body).await?;
        self.credentials = credentials(&started["Credentials"])?;
        Ok(())
    }

    /// Makes the caller the root user of another account, which has accepted the share of a key.
    async fn share_key(&mut self) -> Result<Revocation> {
        let (id, secret) = self.cluster.credential_of(OTHER_ACCOUNT)?;
        self.credentials = Credentials::new(id, secret);
        let share = ram::CreateResourceShareRequest {
            name: Some(self.name.clone()),
            resource_arns: vec![self.create_key(&[ACCOUNT]).await?],
            principals: vec![OTHER_ACCOUNT.to_owned()],
            ..Default::default()
        };
        let created = self.root.ram().create_resource_share(share).await?.into_inner();
        let arn = created.resource_share.and_then(|share| share.resource_share_arn).context("a share has an ARN")?;

        let mut guest = self.client(0)?.ram();
        let filter =
            ram::GetResourceShareInvitationsRequest { resource_share_arns: vec![arn.clone()], ..Default::default() };
        let mut listed = guest.get_resource_share_invitations(filter).await?.into_inner();
        let invitation = listed.resource_share_invitations.pop().context("the account is invited")?;
        let acceptance = ram::AcceptResourceShareInvitationRequest {
            resource_share_invitation_arn: invitation.resource_share_invitation_arn,
            ..Default::default()
        };
        guest.accept_resource_share_invitation(acceptance).await?;
        Ok(Revocation::Share(ram::DeleteResourceShareRequest { resource_share_arn: Some(arn), ..Default::default() }))
    }

    /// Creates a key that the caller wants to use in place of the parameter. Returns its ARN.
    async fn create_key(&mut self, principals: &[&str]) -> Result<String> {
        let created = self.send(request("kms", "CreateKey", json!({"Policy": open_to("kms:*", principals)}))).await?;
        let arn = created["KeyMetadata"]["Arn"].as_str().context("a key has an ARN")?;
        self.requests = vec![request("kms", "Encrypt", json!({"KeyId": arn, "Plaintext": "YQ=="}))];
        Ok(arn.to_owned())
    }

    /// Creates a secret that the caller wants to read and change in place of the parameter.
    async fn create_secret(&mut self) -> Result<()> {
        let name = &self.name;
        let secret = json!({"Name": name, "SecretString": "v", "ClientRequestToken": "0".repeat(32), "Tags": tags()});
        self.requests = vec![
            request("secretsmanager", "GetSecretValue", json!({"SecretId": name})),
            request("secretsmanager", "TagResource", json!({"SecretId": name, "Tags": [{"Key": "k", "Value": "v"}]})),
        ];
        self.send(request("secretsmanager", "CreateSecret", secret)).await.map(drop)
    }

    async fn create_managed_policy(&self) -> Result<Value> {
        self.send(iam("CreatePolicy", json!({"PolicyName": self.name, "PolicyDocument": everything("Allow")}))).await
    }

    fn user_policy(&self, document: &str) -> Request {
        self.inline_policy("PutUserPolicy", "UserName", document)
    }

    fn inline_policy(&self, operation: &'static str, owner_member: &str, document: &str) -> Request {
        iam(operation, json!({owner_member: self.name, "PolicyName": "p", "PolicyDocument": document}))
    }

    fn arn(&self, kind: &str) -> String {
        format!("arn:aws:iam::{ACCOUNT}:{kind}/{}", self.name)
    }

    async fn send(&self, request: Request) -> Result<Value> {
        request.send(&self.root).await.context(request.operation)
    }

    fn client(&self, node: usize) -> Result<Client> {
        let builder = Client::builder(self.cluster.region()).access_key(self.credentials.clone());
        Ok(builder.endpoint(&self.cluster.zones()[node].endpoint).in_clear().build()?)
    }
}

fn request(service: &'static str, operation: &'static str, body: Value) -> Request {
    Request { service, operation, body }
}

fn iam(operation: &'static str, body: Value) -> Request {
    request("iam", operation, body)
}

fn credentials(response: &Value) -> Result<Credentials> {
    let member = |name: &str| response[name].as_str().with_context(|| format!("the credentials have no {name}"));
    let mut credentials = Credentials::new(member("AccessKeyId")?, member("SecretAccessKey")?);
    credentials.session_token = response["SessionToken"].as_str().map(|token| token.to_owned().into());
    Ok(credentials)
}

fn tags() -> Value {
    json!([{"Key": "team", "Value": "a"}])
}

fn everything(effect: &str) -> String {
    policy(&json!({"Effect": effect, "Action": "*", "Resource": "*"}))
}

fn allow_if_tagged(key: &str) -> String {
    policy(&json!({"Effect": "Allow", "Action": "*", "Resource": "*", "Condition": {"StringEquals": {key: "a"}}}))
}

fn open_to(action: &str, principals: &[&str]) -> String {
    policy(&json!({"Effect": "Allow", "Action": action, "Resource": "*", "Principal": {"AWS": principals}}))
}

fn policy(statement: &Value) -> String {
    json!({"Version": "2012-10-17", "Statement": [statement]}).to_string()
}
