"""AWSCURRENT works after every rotation, with the privileges that the application had, or the rotation fails with a reason. The servers are
real, except Redshift: PostgreSQL stands in for it."""

import contextlib
import json
import pathlib
import re
import sys
import uuid

import pymongo
import pytest
import real
from conftest import ENDPOINT, REGION, make_client
from databases import ADMINISTRATOR, ADMINISTRATOR_PASSWORD, HOST, MariaDb, PostgreSql
from waiting import wait_for

SECRETS = make_client("secretsmanager")
FUNCTIONS = "arn:aws:lambda:us-east-1:111122223333:function:"
FIRST = "The-first-password-1"


@pytest.fixture(scope="module", autouse=True)
def node():
    url = f"http://{HOST}:8080/2015-03-31/functions/function/invocations"
    with real.configured(f'\n[[rotation_functions]]\narn = "{FUNCTIONS}emulated"\nurl = "{url}"\n'):
        yield


class Secret:
    def __init__(self, value, function="lockstep-databases"):
        text = value if isinstance(value, str) else json.dumps({"host": HOST, "ssl": False, **value})
        self.arn, self.function = SECRETS.create_secret(Name=uuid.uuid4().hex, SecretString=text)["ARN"], FUNCTIONS + function

    def text(self):
        return SECRETS.get_secret_value(SecretId=self.arn)["SecretString"]

    def begin(self):
        self.version = SECRETS.rotate_secret(SecretId=self.arn, RotationLambdaARN=self.function)["VersionId"]
        return self

    def end(self):
        """Returns the reason of a failure, or "done"."""
        def outcome():
            described = SECRETS.describe_secret(SecretId=self.arn)
            reasons = [tag["Value"] for tag in described.get("Tags", []) if tag["Key"] == "aws:secretsmanager:rotationError"]
            return reasons or described["VersionIdsToStages"].get(self.version) == ["AWSCURRENT"] and ["done"]
        return wait_for(outcome)[0]

    def rotate(self):
        assert self.begin().end() == "done"
        return json.loads(self.text())

    def fails(self, cause):
        before = self.text()
        assert cause in self.begin().end()
        assert self.text() == before


def login(server, user, password=FIRST, **members):
    return {"engine": server.engine, "port": server.port, "username": user, "password": password, **members}


def two_users(server, user, **members):
    administrator = Secret(login(server, ADMINISTRATOR, ADMINISTRATOR_PASSWORD) | members).arn
    return Secret(login(server, user, masterarn=administrator) | members)


def test_failures_in_the_lambda_emulator_leave_the_secret_alone():
    real.write("flawed.py", """import time, rotation_function
def handler(event, context):
    if event["Step"] == "setSecret":
        value = rotation_function.boto3.client("secretsmanager").get_secret_value(SecretId=event["SecretId"])["SecretString"]
        if value == "raises":
            raise KeyError("hunter2")
        time.sleep(60 if value == "hangs" else 0.2)
    if event["Step"] != "testSecret":
        rotation_function.lambda_handler(event, context)
""")
    variables = {"PYTHONPATH": f"{real.HOME}:{pathlib.Path(__file__).parent}", "SERVICE_FILE": str(real.HOME / "service"),
                 "SECRETS_MANAGER_ENDPOINT": ENDPOINT, "AWS_ENDPOINT_URL": ENDPOINT, "AWS_DEFAULT_REGION": REGION,
                 "AWS_LAMBDA_FUNCTION_TIMEOUT": "30"}
    with real.serve(8080, "lambda", sys.executable, "-m", "awslambdaric", "flawed.handler", **variables):
        together = [Secret("first", "emulated").begin() for _ in range(3)]
        assert [secret.end() for secret in together] == ["done"] * 3
        Secret("raises", "emulated").fails("setSecret: the function ended with KeyError.")
        Secret("hangs", "emulated").fails("setSecret: the function timed out")
    assert "hunter2" not in json.dumps(SECRETS.list_secrets(), default=str)


def valkey(port, *more, saves=True, rules="+@all"):
    users = real.HOME / f"{port}.acl"
    if not users.exists():
        users.write_text(f"user app on >{FIRST} ~* {rules}\n")
    stored = ["--aclfile", users] if saves else ["--user", "app", "on", f">{FIRST}", "+@all"]
    return real.serve(port, "valkey-server", "--port", port, "--save", "", "--repl-diskless-sync-delay", "0", *stored, *more)


def valkey_secret(port, *others):
    return Secret({"engine": "valkey", "port": port, "username": "app", "password": FIRST, "servers": [f"{HOST}:{one}" for one in others]})


def valkey_takes(port, value):
    return real.run("valkey-cli", "-p", port, "AUTH", "app", value["password"]).strip() == "OK"


def test_replicas_of_valkey_get_the_password_and_keep_it():
    with valkey(7000), valkey(7001, "--replicaof", HOST, 7000):
        wait_for(lambda: "state=online" in real.run("valkey-cli", "-p", 7000, "INFO"))
        valkey_secret(7000).fails("names 0 of a primary's 1 replicas")
        valkey_secret(7000, 7000).fails("names 0 of a primary's 1 replicas")
        valkey_secret(7001).fails("its primary is missing")
        valkey_secret(7000, 7001, 7002).fails("7002 cannot be reached")
        value = valkey_secret(7001, 7000).rotate()
    with valkey(7000), valkey(7001):
        assert valkey_takes(7000, value) and valkey_takes(7001, value)
    with valkey(7002, saves=False):
        secret = valkey_secret(7002)
        secret.fails("a restart would lose the password")
        SECRETS.put_secret_value(SecretId=secret.arn, SecretString="by hand")
        assert "Tags" not in SECRETS.describe_secret(SecretId=secret.arn)
    with real.serve(7003, "valkey-sentinel", real.write("sentinel.conf", f"port 7003\nuser app on >{FIRST} +@all\n")):
        valkey_secret(7003).fails("it is a sentinel")


def test_valkey_rotates_without_info_only_if_it_is_known_to_be_alone():
    advice = "no permission for INFO. Run on each server: ACL SETUSER app +info"
    with valkey(7020, rules="+acl|setuser +acl|save"):
        valkey_secret(7020).fails(advice)
        real.run("valkey-cli", "-p", 7020, *advice.split(": ")[1].split())
        assert valkey_takes(7020, valkey_secret(7020).rotate())
    with valkey(7021, rules="+@admin"):
        with valkey(7022, "--replicaof", HOST, 7021, rules="+@admin"):
            wait_for(lambda: "state=online" in real.run("valkey-cli", "-p", 7021, "INFO"))
            for ports in [7021], [7022], [7021, 7022]:
                valkey_secret(*ports).fails(advice)
        wait_for(lambda: "connected_slaves:0" in real.run("valkey-cli", "-p", 7021, "INFO"))
        assert valkey_takes(7021, valkey_secret(7021).rotate())
    with valkey(7023, "--cluster-enabled", "yes", "--cluster-config-file", "7023.conf", rules="+@admin"):
        valkey_secret(7023).fails(advice)
        real.run("valkey-cli", "-p", 7023, "ACL", "SETUSER", "app", "+info")
        valkey_secret(7023).fails("no permission for CLUSTER INFO. Run on each server: ACL SETUSER app +cluster|info")


def test_every_shard_of_valkey_gets_the_password():
    with contextlib.ExitStack() as stack:
        for port in 7010, 7011:
            stack.enter_context(valkey(port, "--cluster-enabled", "yes", "--cluster-config-file", f"{port}.conf"))
        real.run("valkey-cli", "-p", 7010, "CLUSTER", "MEET", HOST, 7011)
        wait_for(lambda: "cluster_known_nodes:2" in real.run("valkey-cli", "-p", 7010, "CLUSTER", "INFO"))
        valkey_secret(7010).fails("the cluster has 2 nodes")
        value = valkey_secret(7010, 7011).rotate()
        assert valkey_takes(7010, value) and valkey_takes(7011, value)


class MySql:
    engine, port = "mysql", 3306

    def ask(self, value, statement, code=0):
        return real.run("mysql", "--no-defaults", "-h", HOST, "-N", "-u", value["username"], "-e", statement, code=code,
                        MYSQL_PWD=value["password"])

    def execute(self, statement):
        return real.run("mysql", "--no-defaults", "-S", real.HOME / "mysql.sock", "-N", "-u", "root", "--init-command",
                        "SET print_identified_with_as_hex = 1", "-e", statement)

    def account(self, user):
        text = self.execute(f"SHOW CREATE USER {user}; SHOW GRANTS FOR {user}").replace(f"`{user}`@", "")
        # The password's hash is in hex, unless its random salt happens to be printable.
        text = re.sub(r"'\$A\$.*?[./0-9A-Za-z]{43}'", "", text)
        # A limit of 0 is none, but is shown for some time after a change.
        return [word for word in text.replace("WITH MAX_USER_CONNECTIONS 0", "").split() if not word.startswith("0x")]


@pytest.fixture(scope="module")
def mysql():
    options, server = ["--no-defaults", "--user=root", f"--datadir={real.HOME}/mysql"], MySql()
    real.run("mysqld", *options, "--initialize-insecure")
    with real.serve(3306, "mysqld", *options, f"--socket={real.HOME}/mysql.sock", "--mysqlx=0", "--skip-name-resolve", "--skip-log-bin"):
        wait_for(lambda: (real.HOME / "mysql.sock").exists())
        server.execute(f"""CREATE USER {ADMINISTRATOR} IDENTIFIED BY '{ADMINISTRATOR_PASSWORD}';
            GRANT ALL ON *.* TO {ADMINISTRATOR} WITH GRANT OPTION; INSTALL COMPONENT 'file://component_validate_password';
            CREATE DATABASE app; CREATE TABLE app.t (a int); CREATE ROLE reader, other; GRANT SELECT ON app.* TO reader""")
        yield server


POLICIES = "PASSWORD HISTORY 3 PASSWORD REQUIRE CURRENT FAILED_LOGIN_ATTEMPTS 1 PASSWORD_LOCK_TIME 1"


def test_the_clone_in_mysql_equals_its_model(mysql):
    mysql.execute(f"""CREATE USER app IDENTIFIED BY '{FIRST}' DEFAULT ROLE reader WITH MAX_USER_CONNECTIONS 7 {POLICIES} COMMENT 'it''s';
        GRANT INSERT, DELETE ON app.* TO app; GRANT other TO app""")
    secret = two_users(mysql, "app")
    mysql.ask(secret.rotate(), "SELECT * FROM app.t; DELETE FROM app.t")
    assert mysql.account("app_clone") == mysql.account("app")
    mysql.execute("REVOKE DELETE ON app.* FROM app; REVOKE other FROM app")
    mysql.execute("ALTER USER app WITH MAX_USER_CONNECTIONS 0 FAILED_LOGIN_ATTEMPTS 0")
    for _ in range(2):
        value = secret.rotate()
        mysql.ask(value, "SELECT * FROM app.t; INSERT INTO app.t VALUES (1)")
        mysql.ask(value, "DELETE FROM app.t", code=1)
    assert mysql.account("app_clone") == mysql.account("app")
    mysql.execute(f"CREATE USER app_clone@'10.%' IDENTIFIED BY '{FIRST}'")
    secret.fails("has several accounts")


def test_password_policies_of_mysql_do_not_block_one_user(mysql):
    mysql.execute(f"CREATE USER single IDENTIFIED BY '{FIRST}' {POLICIES}")
    secret = Secret(login(mysql, "single"))
    for _ in range(2):
        mysql.ask(secret.rotate(), "SELECT 1")


@contextlib.contextmanager
def debian(kind):
    (real.HOME / kind.engine).mkdir()
    server = kind(real.HOME / kind.engine, real.HOME / "unused.pem")
    try:
        yield server
    finally:
        server.stop()


def test_the_clone_in_mariadb_equals_its_model():
    with debian(MariaDb) as server:
        server.execute(f"""CREATE USER app IDENTIFIED BY '{FIRST}' WITH MAX_USER_CONNECTIONS 7 PASSWORD EXPIRE INTERVAL 9 DAY;
            CREATE ROLE reader; GRANT SELECT ON app.* TO reader; GRANT reader TO app; SET DEFAULT ROLE reader FOR app;
            GRANT DELETE ON app.* TO app; INSTALL SONAME 'simple_password_check'""")
        secret = two_users(server, "app")
        assert server.works(secret.rotate())
        server.execute("REVOKE DELETE ON app.* FROM app; ALTER USER app WITH MAX_USER_CONNECTIONS 0 PASSWORD EXPIRE DEFAULT")
        for _ in range(2):
            value = secret.rotate()
            assert server.works(value) and "denied" in server.query(value, "DELETE FROM app.of_app").stderr


@pytest.fixture(scope="module")
def postgres():
    with debian(PostgreSql) as server:
        yield server


def test_both_users_of_postgresql_share_settings_and_tables(postgres):
    postgres.create_user("app", FIRST)
    postgres.execute("""CREATE SCHEMA "A, b" AUTHORIZATION app; ALTER ROLE app SET search_path = "A, b", public;
        ALTER ROLE app IN DATABASE postgres SET work_mem = '9MB'; ALTER ROLE app REPLICATION""")
    secret = two_users(postgres, "app")
    for number in range(4):
        value = secret.rotate()
        tables = "".join(f"SELECT FROM t{one};" for one in range(number))
        answer = postgres.query(value, f"{tables} CREATE TABLE t{number} (); SHOW work_mem")
        assert "9MB" in answer.stdout, answer.stderr
        assert "t\n" in postgres.query(value, "SELECT rolreplication AS r FROM pg_roles WHERE rolname = session_user").stdout
        # As in a clone that 0.1.0 has created.
        postgres.execute("ALTER ROLE app_clone RESET ALL; ALTER TABLE \"A, b\".t0 OWNER TO app_clone")


def test_the_administrator_of_postgresql_needs_no_superuser(postgres):
    postgres.create_user("plain", FIRST)
    postgres.execute(f"""CREATE ROLE keeper LOGIN CREATEROLE PASSWORD '{FIRST}'; GRANT plain TO keeper WITH ADMIN OPTION;
        ALTER ROLE plain SET work_mem = '9MB'""")
    secret = Secret(login(postgres, "plain", masterarn=Secret(login(postgres, "keeper")).arn))
    for _ in range(2):
        answer = postgres.query(secret.rotate(), f"{postgres.probe}; SELECT current_user || ' ' || current_setting('work_mem')")
        assert "plain 9MB" in answer.stdout, answer.stderr


def test_a_user_of_postgresql_is_no_clone_of_a_role_that_it_has_created(postgres):
    postgres.create_user("maker", FIRST)
    postgres.execute("ALTER ROLE maker CREATEROLE; CREATE TABLE made (); ALTER TABLE made OWNER TO maker")
    postgres.execute(f"SET ROLE maker; CREATE ROLE maker_clone LOGIN PASSWORD '{FIRST}'")
    # From version 16 on, the creator has this grant already.
    postgres.execute("GRANT maker_clone TO maker WITH ADMIN OPTION")
    answer = postgres.query(two_users(postgres, "maker_clone").rotate(), f"{postgres.probe}; SELECT FROM made")
    assert (answer.returncode, answer.stderr) == (0, "")


POOLER_PORT = 6432


def pgbouncer(postgres):
    users = real.write("users", f'"{ADMINISTRATOR}" "{ADMINISTRATOR_PASSWORD}"\n')
    config = real.write("pgbouncer.ini", f"""[databases]\npostgres = host={HOST} port={postgres.port}\n[pgbouncer]\nlisten_addr = {HOST}
unix_socket_dir =\nauth_type = scram-sha-256\nauth_file = {users}\nauth_user = {ADMINISTRATOR}\npool_mode = transaction
default_pool_size = 1
""")
    return real.serve(POOLER_PORT, "pgbouncer", config, as_user=True)


def test_nothing_stays_in_the_sessions_of_pgbouncer(postgres):
    postgres.create_user("pooled", FIRST)
    with pgbouncer(postgres):
        secret = two_users(postgres, "pooled", port=POOLER_PORT)
        assert all(postgres.works(secret.rotate()) for _ in range(2))
        shown = real.run("psql", "-XtA", "-h", HOST, "-p", 6432, "-U", ADMINISTRATOR, "-c", "SHOW statement_timeout", "postgres",
                         PGPASSWORD=ADMINISTRATOR_PASSWORD)
        assert shown.strip() == "0"


def test_the_statements_for_redshift_work_in_postgresql(postgres):
    postgres.create_user("red", FIRST)
    members = {"engine": "redshift", "dbname": "postgres"}
    two_users(postgres, "red", **members).fails("Create red_clone with the roles")
    postgres.create_user("red_clone", "unknown")
    assert postgres.works(two_users(postgres, "red", **members).rotate())
    assert postgres.works(Secret(login(postgres, "red") | members).rotate())


def test_users_of_mongodb_rotate_in_their_database():
    def client(value, source):
        return pymongo.MongoClient(HOST, username=value["username"], password=value["password"], authSource=source)

    (real.HOME / "mongo").mkdir()
    with real.serve(27017, "mongod", "--auth", "--quiet", "--dbpath", real.HOME / "mongo", "--logpath", "mongo.log", "--nounixsocket"):
        server = type("MongoDb", (), {"engine": "mongo", "port": 27017})
        pymongo.MongoClient(HOST).admin.command("createUser", ADMINISTRATOR, pwd=ADMINISTRATOR_PASSWORD, roles=["root"])
        root = client({"username": ADMINISTRATOR, "password": ADMINISTRATOR_PASSWORD}, "admin")
        restrictions = [{"clientSource": ["127.0.0.0/8"]}]
        for source in "shop", "admin":
            roles = [{"role": role, "db": "shop"} for role in ("read", "readWrite")]
            root[source].command("createUser", source, pwd=FIRST, roles=roles, authenticationRestrictions=restrictions)
            secret = two_users(server, source, dbname="shop")
            client(secret.rotate(), source).shop.t.insert_one({})
            root[source].command("revokeRolesFromUser", source, roles=roles[1:])
            assert all(client(secret.rotate(), source).shop.t.find_one() for _ in range(2))
            clone = root[source].command("usersInfo", f"{source}_clone", showAuthenticationRestrictions=True)["users"][0]
            assert (clone["roles"], clone["authenticationRestrictions"]) == (roles[:1], restrictions)
