"""The part of release_record.py that needs feature level 4. release_replay_level_4.py and release_replay_peer.py use its resources.

Not recorded:
- what needs a fork or a lost Region: merges, held copies of identities, removed Regions, replicas that differ;
- what needs time or a full disk: the later stages of a closure, dropped events, excerpts of audit trails;
- what needs other servers or seals: known logins of rotations, MAC keys of shares;
- the first count of stored bytes, which only an upgraded cluster makes;
- the commands of a rekey and of new root keys. They purge the log, so only their rows are recorded, in the peer cluster.
"""

import datetime
import json
import os
import time
import uuid

import identities
import key_wrapping
import stacks
import wires
from release_calls import (
    ATOMIC,
    IAM,
    PARAMETER,
    PREVIOUS_PASSWORD,
    ROOT,
    VALUE,
    caller,
    changes_until,
    create_access_key,
    create_account,
    create_role,
    inheriting_template,
    label_events,
    lockstep,
    operator,
    post,
    watch,
)
from waiting import wait_for

# crates/node/node/src/tasks/hosting/services/recorded_logs.rs checks that the log has these.
COMMAND_KINDS = {
    "Transaction": 16,
    "RecreateParameter": 310,
    "RecreateSecret": 426,
    "RecordComparison": 990,
    "ParkDue": 1510,
    "UnparkDue": 1511,
    "SuspendAccount": 1520,
    "ResumeAccount": 1521,
    "OrderClosure": 1530,
    "SetAccount": 1540,
    "ResetPolicy": 1541,
}
LIMITED, SUSPENDED, CLOSING = "400000000001", "400000000002", "400000000003"
ORGANIZATION = "o-recorded0400"
# One more than the managed policies that a user can have.
GRANTS = 11
# A suspension has to take effect within this time, also on a busy machine.
EXPIRATION_SECONDS = 8
# The time in which the leader parks work that has fallen due.
PARKING_SECONDS = 4


def record(directory, provider, peer):
    wait_compared(peer)
    reader = create_user("release-reader")
    resources = {
        "command_kinds": list(COMMAND_KINDS.values()),
        "reader": reader,
        "atomic_write": record_atomic_write(),
        "labels": record_labels(),
        "second_deletion": record_second_deletion(),
        "long_mac_key": record_long_mac_key(),
        "restored": record_restored_values(directory, reader["Arn"]),
        "policy_reset": record_policy_reset(reader["Arn"]),
        "grants": record_grants(),
        "users": record_user_sessions(),
        "web_identities": record_web_identities(provider, peer.region),
        "inheriting_stack": record_inheriting_stack(),
        "limited": record_limited_account(),
        "suspended": record_suspended_account(),
        # This returns once the peer cluster has confirmed, and no identity changes afterwards.
        "closing": record_closing_account(),
    }
    record_rekey(peer)
    wait_compared(peer)
    return resources


def wait_compared(peer):
    def states():
        lists = [operator("region", "list", exit_codes=(0, 3)), operator("region", "list", data=peer.data, exit_codes=(0, 3))]
        return [region["state"] for listed in lists for region in listed["regions"]]

    wait_for(states, lambda now: now == ["compared", "compared"])


def create_user(name):
    """Returns the ARN and the access key of a user who may use all parameters and secrets."""
    arn = IAM.CreateUser(UserName=name)["User"]["Arn"]
    IAM.PutUserPolicy(UserName=name, PolicyName="values", PolicyDocument=identities.policy(["ssm:*", "secretsmanager:*", "sts:*"]))
    return {"Arn": arn, **create_access_key(name)}


def deny(action, principal="*", resource="*", **members):
    """Returns a resource policy with one Deny."""
    statement = {"Effect": "Deny", "Principal": {"AWS": principal}, "Action": action, "Resource": resource, **members}
    return json.dumps({"Version": "2012-10-17", "Statement": [statement]})


def record_atomic_write():
    """One transaction that creates two parameters and two secrets, and deletes a parameter."""
    ROOT.ssm.PutParameter(Name=f"{ATOMIC}/deleted", Type="String", Value=VALUE)
    writes = [{"DeleteParameter": {"Name": f"{ATOMIC}/deleted"}}]
    for name in (f"{ATOMIC}/first", f"{ATOMIC}/last"):
        writes.append({"PutParameter": {"Name": name, "Type": "SecureString", "Value": VALUE}})
        writes.append({"CreateSecret": {"Name": name, "SecretString": VALUE, "ClientRequestToken": str(uuid.uuid4())}})

    with watch("ssm", path=ATOMIC) as parameters, watch("secretsmanager", path=ATOMIC) as secrets:
        streams = {"ssm": parameters, "secretsmanager": secrets}
        for messages in streams.values():
            next(messages)
        post("LockstepValues.WriteValues", {"Writes": writes}, lockstep("token"))
        changes = {service: changes_until(messages, "last", ATOMIC) for service, messages in streams.items()}
    assert (len(changes["ssm"]), len(changes["secretsmanager"])) == (3, 2), changes
    return changes


def record_labels():
    name = "release/labelled"
    first = ROOT.secrets.CreateSecret(Name=name, SecretString="first")["VersionId"]
    ROOT.secrets.PutSecretValue(SecretId=name, SecretString="second")
    ROOT.secrets.UpdateSecretVersionStage(SecretId=name, VersionStage="blue", MoveToVersionId=first)

    events = label_events(name)
    assert [event["labelUpdated"] for event in events] == ["AWSCURRENT", "AWSCURRENT", "blue"]
    return {"name": name, "events": events}


def record_second_deletion():
    arn = ROOT.secrets.CreateSecret(Name="release/deleted-twice", SecretString=VALUE)["ARN"]
    first = ROOT.secrets.DeleteSecret(SecretId=arn, RecoveryWindowInDays=30)["DeletionDate"]
    assert ROOT.secrets.DeleteSecret(SecretId=arn, RecoveryWindowInDays=7)["DeletionDate"] == first
    return {"arn": arn, "deletion_date": first.timestamp()}


def record_long_mac_key():
    """The material is longer than a block of SHA-256."""
    material = os.urandom(128)
    algorithm = "RSAES_OAEP_SHA_256"
    key = wires.create_key(ROOT, Origin="EXTERNAL", KeySpec="HMAC_256", KeyUsage="GENERATE_VERIFY_MAC")["KeyId"]
    parameters = ROOT.kms.GetParametersForImport(KeyId=key, WrappingAlgorithm=algorithm, WrappingKeySpec="RSA_2048")
    wrapped = key_wrapping.wrap(parameters["PublicKey"], algorithm, material)
    ROOT.kms.ImportKeyMaterial(
        KeyId=key, ImportToken=parameters["ImportToken"], EncryptedKeyMaterial=wrapped, ExpirationModel="KEY_MATERIAL_DOES_NOT_EXPIRE"
    )
    return {"key": key, "material": material.hex()}


def record_restored_values(directory, denied_user):
    """A secret and a parameter that a restore has brought back, each with a Deny. The file also had a version that was destroyed later."""
    secret, parameter = "release/restored", "/release/restored"
    created = ROOT.secrets.CreateSecret(Name=secret, SecretString="leaked")
    key = wires.create_key(ROOT)["Arn"]
    for value in ("first", "second"):
        ROOT.secrets.PutSecretValue(SecretId=secret, SecretString=value, VersionStages=["AWSCURRENT", value])
        ROOT.ssm.PutParameter(Name=parameter, Value=value, Type="SecureString", Tier="Advanced", KeyId=key, Overwrite=True)
    ROOT.secrets.UpdateSecretVersionStage(SecretId=secret, VersionStage="leaked", MoveToVersionId=created["VersionId"])
    ROOT.ssm.LabelParameterVersion(Name=parameter, ParameterVersion=1, Labels=["first"])

    parameter_arn = ROOT.ssm.GetParameter(Name=parameter)["Parameter"]["ARN"]
    ROOT.ssm.PutResourcePolicy(ResourceArn=parameter_arn, Policy=deny("ssm:GetParameter", denied_user, parameter_arn))
    ROOT.secrets.PutResourcePolicy(SecretId=secret, ResourcePolicy=deny("secretsmanager:GetSecretValue", denied_user))
    saved = directory / "before-deletion.snapshot"
    operator("snapshot", "save", saved)

    ROOT.secrets.UpdateSecretVersionStage(SecretId=secret, VersionStage="leaked", RemoveFromVersionId=created["VersionId"])
    lockstep("secret", "destroy", secret, created["VersionId"], "--yes")
    ROOT.secrets.DeleteSecret(SecretId=secret, ForceDeleteWithoutRecovery=True)
    ROOT.ssm.DeleteParameter(Name=parameter)

    for option, name in (("--secret", secret), ("--parameter", parameter)):
        (resource,) = operator("restore", "--from", saved, option, name)["resources"]
        assert resource["outcome"].startswith("restored"), resource
    return {"secret": created["ARN"], "destroyed_version": created["VersionId"], "parameter": parameter}


def record_policy_reset(denied_user):
    arn = ROOT.secrets.CreateSecret(Name="release/reset", SecretString=VALUE)["ARN"]
    ROOT.secrets.PutResourcePolicy(SecretId=arn, ResourcePolicy=deny("secretsmanager:*", denied_user))
    operator("reset-policy", arn)
    return arn


def record_grants():
    """A user with more grants than an earlier level allows."""
    user = "release-grantee"
    paths = [f"/release/granted/{number}" for number in range(GRANTS)]
    for path in paths:
        lockstep("access", "grant", "--read", path, "--user", user, "--no-console")

    parameter = f"{paths[-1]}/value"
    ROOT.ssm.PutParameter(Name=parameter, Type="String", Value=VALUE)
    return {"user": user, "paths": paths, "parameter": parameter, "credentials": create_access_key(user)}


def record_user_sessions():
    """Three users with sessions of the same role. The sessions of one are revoked, and one is offboarded."""
    role = create_role("release-shared", identities.trust(wires.ACCOUNT))
    users = {}
    for state in ("active", "revoked", "offboarded"):
        key = create_user(f"release-{state}")
        sts = wires.Service(caller(key), "sts")
        sessions = [sts.AssumeRole(RoleArn=role, RoleSessionName="shared"), sts.GetSessionToken()]
        users[state] = {"key": key, "sessions": [session["Credentials"] for session in sessions]}
        for credentials in users[state]["sessions"]:
            caller(credentials).ssm.GetParameter(Name=PARAMETER)

    lockstep("sessions", "revoke", "--person", "release-revoked")
    lockstep("access", "grant", "--read", "/release/granted/0", "--user", "release-offboarded", "--no-console")
    # Exit code 3 says that a value which the person has read is not rotated yet.
    lockstep("access", "offboard", "--person", "release-offboarded", exit_codes=(0, 3))
    return users


def record_web_identities(provider, peer_region):
    """Three sessions of one role. A secret denies one by its claims, and one is revoked. The third asks for a replica."""
    audience = "sts.amazonaws.com"
    created = IAM.CreateOpenIDConnectProvider(Url=provider.url, ClientIDList=[audience], ThumbprintList=[provider.thumbprint])
    principal = {"Federated": created["OpenIDConnectProviderArn"]}
    condition = {"StringEquals": {f"{provider.host}:aud": audience}}
    role = create_role("release-web", json.dumps(stacks.allow("sts:AssumeRoleWithWebIdentity", Principal=principal, Condition=condition)))

    sessions = {}
    for state in ("active", "denied", "revoked"):
        token = provider.token(sub=f"job-{state}", aud=audience)
        assumed = ROOT.call("sts", "AssumeRoleWithWebIdentity", RoleArn=role, RoleSessionName="job", WebIdentityToken=token)
        sessions[state] = assumed["Credentials"]

    secret = ROOT.secrets.CreateSecret(Name="release/by-claims", SecretString=VALUE)["ARN"]
    by_subject = {"StringEquals": {f"{provider.host}:sub": "job-denied"}}
    ROOT.secrets.PutResourcePolicy(SecretId=secret, ResourcePolicy=deny("secretsmanager:GetSecretValue", Condition=by_subject))
    lockstep("sessions", "revoke", "--person", "job-revoked")

    # The secret stores its requester, with the claims and the origin of the session.
    secrets = caller(sessions["active"]).secrets
    replicated = secrets.CreateSecret(Name="release/of-web-identity", SecretString=VALUE, AddReplicaRegions=[{"Region": peer_region}])
    name = replicated["Name"]
    replica = wait_for(lambda: secrets.DescribeSecret(SecretId=name)["ReplicationStatus"][0], lambda now: now["Status"] != "InProgress")
    assert replica["Status"] == "InSync", replica
    return {"sessions": sessions, "secret": secret, "replicated": name}


def record_inheriting_stack():
    """The last update of this stack has written a password that its caller did not supply."""
    stack = stacks.Stack("release-inheriting")
    assert stack.create(inheriting_template("${Password}"), Parameters=stacks.values(Password=VALUE)) == "CREATE_COMPLETE"
    assert stack.update(inheriting_template("second ${Password}"), Parameters=PREVIOUS_PASSWORD) == "UPDATE_COMPLETE"
    return stack.name


def record_limited_account():
    """An account with a name, an organization, and a limit that its stored bytes have reached."""
    credentials = create_account(LIMITED)
    secrets = caller(credentials).secrets
    operator("account", "set", LIMITED, "--name", "limited", "--organization", ORGANIZATION)
    for name, comparison in (("members-only", "StringNotEquals"), ("outsiders-only", "StringEquals")):
        condition = {comparison: {"aws:PrincipalOrgID": ORGANIZATION}}
        secrets.CreateSecret(Name=name, SecretString=VALUE)
        secrets.PutResourcePolicy(SecretId=name, ResourcePolicy=deny("secretsmanager:GetSecretValue", Condition=condition))

    (quota,) = [quota for quota in operator("quota", "--account", LIMITED)["quotas"] if quota["name"] == "storage-bytes"]
    operator("quota", "set", "--account", LIMITED, "storage-bytes", str(quota["used"]))
    assert wires.code_of(secrets.CreateSecret, Name="large", SecretString="x" * 4096) == "LimitExceededException"
    return {"credentials": credentials, "limit": quota["used"]}


def record_suspended_account():
    """The account is suspended twice, and each time a parameter falls due. The second expiration stays parked."""
    credentials = create_account(SUSPENDED)
    ssm = caller(credentials).ssm

    suspend_until_expiration(ssm, "expired")
    operator("account", "resume", SUSPENDED)
    wait_for(lambda: ssm.GetParameters(Names=["expired"])["InvalidParameters"])

    suspend_until_expiration(ssm, "parked")
    return credentials


def suspend_until_expiration(ssm, name):
    due_at = datetime.datetime.now(datetime.UTC) + datetime.timedelta(seconds=EXPIRATION_SECONDS)
    expiration = {"Type": "Expiration", "Version": "1.0", "Attributes": {"Timestamp": due_at.strftime("%Y-%m-%dT%H:%M:%SZ")}}
    ssm.PutParameter(Name=name, Type="String", Value=VALUE, Tier="Advanced", Policies=json.dumps([expiration]))
    operator("account", "suspend", SUSPENDED)

    seconds_left = due_at.timestamp() - time.time()
    assert seconds_left > 1, "the parameter may have expired before the suspension"
    time.sleep(seconds_left + PARKING_SECONDS)


def record_closing_account():
    credentials = create_account(CLOSING)
    operator("account", "close", CLOSING, "--confirm", CLOSING)
    return credentials


def record_rekey(peer):
    """A shred run gives the peer cluster new root keys and a new disk key. The writes after it stay in its log."""
    for name in ("/release/before-rekey", "/release/shredded"):
        peer.ssm.PutParameter(Name=name, Type="SecureString", Value=VALUE)
    peer.ssm.DeleteParameter(Name="/release/shredded")
    operator("shred", data=peer.data)

    def status():
        (node,) = json.loads(lockstep("status", "--local", "--node", peer.data, "--output", "json", exit_codes=(0, 3)))["nodes"]
        return node

    assert status()["values_to_shred_since_ms"] is None
    wait_for(status, lambda now: now["rekey_pending"] is None)
    peer.ssm.PutParameter(Name="/release/after-rekey", Type="SecureString", Value=VALUE)
