"""Rotation of real databases' passwords by the functions inside the nodes, in a development cluster."""

import base64
import hashlib
import hmac
import json
import os
import pathlib
import threading
import time
import uuid

import pytest
import web_servers
from conftest import make_client
from databases import HOST, PROGRAMS, MariaDb, PostgreSql, Redis
from documentdb import DocumentDb
from waiting import wait_for
from wires import Aws

FUNCTION = "arn:aws:lambda:us-east-1:111122223333:function:lockstep-databases"
WEBHOOK = "arn:aws:lambda:us-east-1:111122223333:function:webhook"
# Rotations take seconds, and the nodes' functions do not know which protocol began them. The webhook has both.
over_one_wire = pytest.mark.parametrize("wire", [Aws], ids=["aws"], indirect=True)


@pytest.fixture(scope="module", params=[PostgreSql, MariaDb, Redis], ids=lambda server: server.engine)
def database(request, tmp_path_factory):
    assert PROGRAMS.exists(), "there are no databases: run `cargo xtask test`"
    server = request.param(tmp_path_factory.mktemp("database"), os.environ["LOCKSTEP_DATABASE_CA"])
    yield server
    server.stop()


@pytest.fixture(scope="module")
def secrets():
    return make_client("secretsmanager")


def create(secrets, name, value):
    return secrets.create_secret(Name=name, SecretString=json.dumps(value))["ARN"]


def read(secrets, name, stage="AWSCURRENT"):
    return json.loads(secrets.get_secret_value(SecretId=name, VersionStage=stage)["SecretString"])


def rotate(wire, secrets, name, function=FUNCTION):
    """Rotates a secret and waits for the end."""
    version = wire.secrets.RotateSecret(SecretId=name, RotationLambdaARN=function, ClientRequestToken=str(uuid.uuid4()),
                                        RotationRules={"AutomaticallyAfterDays": 30})["VersionId"]
    wait_for(lambda: secrets.describe_secret(SecretId=name)["VersionIdsToStages"].get(version) == ["AWSCURRENT"])


@over_one_wire
def test_a_user_gets_a_new_password(wire, secrets, database, unique):
    user = f"app_{unique}"
    database.create_user(user, "the-first-password")
    first = database.secret(user, "the-first-password", dbname="postgres", team="a")
    create(secrets, unique, first)
    assert database.works(first)
    rotate(wire, secrets, unique)
    second = read(secrets, unique)
    assert second == {**first, "password": second["password"]} != first
    # In Redis a user can keep the former password too.
    assert database.works(second) and database.works(first) != database.alternates
    rotate(wire, secrets, unique)
    third = read(secrets, unique)
    assert database.works(third) and database.works(second) != database.alternates and not database.works(first)
    assert read(secrets, unique, "AWSPREVIOUS") == second
    logged = database.logged()
    assert user in logged and second["password"] not in logged and third["password"] not in logged


@over_one_wire
def test_an_application_can_always_log_in_while_two_users_alternate(wire, secrets, database, unique):
    user = f"app_{unique}"
    database.create_user(user, "the-first-password")
    administrator = create(secrets, f"{unique}-administrator", database.administrator())
    first = database.secret(user, "the-first-password", masterarn=administrator)
    create(secrets, unique, first)
    ended, logins, refused = threading.Event(), [[], [], []], []

    def application(own_logins):
        own = make_client("secretsmanager")
        while not ended.is_set():
            secret = read(own, unique)
            (own_logins if database.works(secret) else refused).append(secret["username"])

    applications = [threading.Thread(target=application, args=[own_logins]) for own_logins in logins]
    for thread in applications:
        thread.start()
    try:
        values = [first]
        for _ in range(3):
            rotate(wire, secrets, unique)
            values.append(read(secrets, unique))
            # The previous value stays valid until the next rotation, for applications that have just read it.
            assert [database.works(value) for value in values[-3:]] == [False, True, True][-len(values):]
            # The second login has a value that was read since.
            reached = [len(own_logins) for own_logins in logins]
            wait_for(lambda: all(len(own_logins) > before + 1 for own_logins, before in zip(logins, reached)) or refused)
    finally:
        ended.set()
        for thread in applications:
            thread.join()
    users = [user, f"{user}_clone" if database.alternates else user]
    assert not refused and set(sum(logins, [])) == set(users)
    assert [value["username"] for value in values] == users * 2
    logged = database.logged()
    assert not [value for value in values[1:] if value["password"] in logged]


@over_one_wire
def test_who_does_not_know_a_password_cannot_have_it_changed(wire, secrets, database, unique):
    user = f"app_{unique}"
    database.create_user(user, "the-first-password")
    administrator = create(secrets, f"{unique}-administrator", database.administrator())
    # If users alternate, the rotation of the clone sets a new password for the original user.
    guessed = f"{user}_clone" if database.alternates else user
    create(secrets, unique, database.secret(guessed, "a-guess", masterarn=administrator))
    version = wire.secrets.RotateSecret(SecretId=unique, RotationLambdaARN=FUNCTION, ClientRequestToken=str(uuid.uuid4()))
    wait_for(lambda: database.refused(guessed))
    assert database.works(database.secret(user, "the-first-password"))
    assert not database.works(read_pending(secrets, unique, version["VersionId"]))
    assert read(secrets, unique)["password"] == "a-guess"


def read_pending(secrets, name, version):
    try:
        return json.loads(secrets.get_secret_value(SecretId=name, VersionId=version)["SecretString"])
    except secrets.exceptions.ResourceNotFoundException:
        return None


@over_one_wire
def test_the_login_is_tested_before_a_schedule_begins(wire, secrets, database, unique):
    user = f"app_{unique}"
    database.create_user(user, "the-first-password")
    first = database.secret(user, "the-first-password")
    create(secrets, unique, first)
    version = wire.secrets.RotateSecret(SecretId=unique, RotationLambdaARN=FUNCTION, ClientRequestToken=str(uuid.uuid4()),
                                        RotationRules={"AutomaticallyAfterDays": 30}, RotateImmediately=False)["VersionId"]
    wait_for(lambda: version not in secrets.describe_secret(SecretId=unique)["VersionIdsToStages"])
    assert read(secrets, unique) == first and database.works(first)


@over_one_wire
@pytest.mark.parametrize("mechanism", ["SCRAM-SHA-1", "SCRAM-SHA-256"])
def test_users_of_documentdb_alternate(wire, secrets, unique, mechanism):
    roles = [{"role": "readWrite", "db": "app"}]
    server = DocumentDb(mechanism, administrator=("the-administrators", []), app=("first", roles))
    try:
        place = {"engine": "mongo", "host": HOST, "port": server.port, "ssl": False}
        administrator = create(secrets, f"{unique}-a", {**place, "username": "administrator", "password": "the-administrators"})
        create(secrets, unique, {**place, "username": "app", "password": "first", "masterarn": administrator})
        rotate(wire, secrets, unique)
        second = read(secrets, unique)
        assert second["username"] == "app_clone"
        assert server.users["app_clone"] == {"pwd": second["password"], "roles": roles}
        assert server.users["app"]["pwd"] == "first"
        rotate(wire, secrets, unique)
        third = read(secrets, unique)
        assert (third["username"], third["password"]) == ("app", server.users["app"]["pwd"]) != ("app", "first")
    finally:
        server.stop()


class Webhook(web_servers.Handler):
    """A service that creates API keys. It checks signatures as https://www.standardwebhooks.com describes."""

    key = b"of-the-test"
    keys, steps = {}, []

    def do_POST(self):
        body = self.body()
        signed = f"{self.headers['webhook-id']}.{self.headers['webhook-timestamp']}.".encode() + body
        signature = "v1," + base64.b64encode(hmac.digest(self.key, signed, hashlib.sha256)).decode()
        assert signature == self.headers["webhook-signature"] and abs(time.time() - int(self.headers["webhook-timestamp"])) < 60
        event = json.loads(body)
        self.steps.append(event)
        answer = b""
        if event["Step"] == "createSecret":
            answer = self.keys.setdefault(event["ClientRequestToken"], uuid.uuid4().hex).encode()
        self.answer(answer, 200 if event["NewValue"] in [None, *self.keys.values()] else 403)


def test_a_webhook_makes_new_keys(wire, secrets, unique):
    pathlib.Path(os.environ["LOCKSTEP_WEBHOOK_KEY"]).write_text("whsec_" + base64.b64encode(Webhook.key).decode())
    server = web_servers.start(Webhook, os.environ["LOCKSTEP_WEBHOOK_PORT"])
    Webhook.steps.clear()
    try:
        secrets.create_secret(Name=unique, SecretString="the first key")
        rotate(wire, secrets, unique, WEBHOOK)
    finally:
        web_servers.stop(server)
    new = secrets.get_secret_value(SecretId=unique)["SecretString"]
    assert new in Webhook.keys.values()
    told = [(event["Step"], event["CurrentValue"], event["PreviousValue"], event["NewValue"]) for event in Webhook.steps]
    assert told == [("createSecret", "the first key", None, None), ("setSecret", "the first key", None, new),
                    ("testSecret", "the first key", None, new), ("finishSecret", new, "the first key", new)]
