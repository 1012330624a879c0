"""All temporary credentials are held to the one-hour limit of role chaining."""

import identities
from wires import Service, refusal


def test_a_session_of_a_user_assumes_a_role_for_an_hour_at_most(unique):
    iam = identities.service()
    user = iam.CreateUser(UserName=unique)["User"]["Arn"]
    role = iam.CreateRole(RoleName=unique, AssumeRolePolicyDocument=identities.trust(user), MaxSessionDuration=7200)["Role"]
    named = {"RoleArn": role["Arn"], "RoleSessionName": "chained"}
    direct = Service(identities.signer(iam, unique), "sts")
    session = Service(identities.session(direct.GetSessionToken()), "sts")
    assert direct.AssumeRole(**named, DurationSeconds=7200)["Credentials"]
    assert session.AssumeRole(**named, DurationSeconds=3600)["Credentials"]
    for seconds in 3601, 7200:
        assert refusal(session.AssumeRole, **named, DurationSeconds=seconds) == (
            "ValidationError", "The requested DurationSeconds exceeds the 1 hour session limit for roles assumed by role chaining")
