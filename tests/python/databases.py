"""Real database servers for the rotation tests, each with its own official client. LOCKSTEP_TEST_DATABASES names the
folder with their programs.

Every server logs all statements, so that a test can search its log for passwords.
"""

import datetime
import ipaddress
import os
import pathlib
import shutil
import subprocess
import time

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from ports import HOST, free_port
from waiting import SECONDS_MAX

PROGRAMS = pathlib.Path(os.environ.get("LOCKSTEP_TEST_DATABASES", "/nowhere"))
ADMINISTRATOR = "administrator"
ADMINISTRATOR_PASSWORD = "the-password-of-the-administrator"


def certify(folder, authority_file, hosts=()):
    """Creates an authority in `authority_file`, and a certificate of this host. Returns the files with certificate and
    key."""
    now = datetime.datetime.now(datetime.timezone.utc)

    def sign(name, key, issuer, issuer_key, is_authority):
        builder = x509.CertificateBuilder().subject_name(name).issuer_name(issuer).public_key(key.public_key())
        builder = builder.serial_number(x509.random_serial_number())
        builder = builder.not_valid_before(now - datetime.timedelta(days=1)).not_valid_after(now + datetime.timedelta(days=9))
        builder = builder.add_extension(x509.BasicConstraints(ca=is_authority, path_length=None), critical=True)
        names = [x509.DNSName("localhost"), x509.IPAddress(ipaddress.ip_address(HOST)), *map(x509.DNSName, hosts)]
        if not is_authority:
            builder = builder.add_extension(x509.SubjectAlternativeName(names), critical=False)
        return builder.sign(issuer_key, hashes.SHA256())

    def named(text):
        return x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, text)])

    authority_key, key = (ec.generate_private_key(ec.SECP256R1()) for _ in range(2))
    authority = sign(named("databases"), authority_key, named("databases"), authority_key, True)
    certificate = sign(named(HOST), key, named("databases"), authority_key, False)
    pem = serialization.Encoding.PEM
    pathlib.Path(authority_file).write_bytes(authority.public_bytes(pem))
    files = folder / "server.pem", folder / "server.key"
    files[0].write_bytes(certificate.public_bytes(pem))
    files[1].write_bytes(key.private_bytes(pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()))
    files[1].chmod(0o600)
    return files


class Server:
    """A running server. Subclasses define its programs and its language."""

    engine = None
    # True if two users alternate when the secret names an administrator.
    alternates = True

    def __init__(self, folder, authority_file):
        self.folder, self.port = folder, free_port()
        self.certificate, self.key = certify(folder, authority_file)
        self.log = open(folder / "log", "w+b")
        self.process = self.start()
        deadline = time.monotonic() + SECONDS_MAX
        while not self.is_up():
            assert self.process.poll() is None and time.monotonic() < deadline, self.logged()
            time.sleep(0.1)

    def run(self, *words, **options):
        """Runs a program. PostgreSQL refuses to run as root, so root becomes another user in a namespace."""
        prefix = ["unshare", "--user", "--map-user=1000", "--map-group=1000"] if os.geteuid() == 0 else []
        return subprocess.run([*prefix, PROGRAMS / words[0], *words[1:]], check=True, capture_output=True, **options)

    def launch(self, *words):
        prefix = ["unshare", "--user", "--map-user=1000", "--map-group=1000"] if os.geteuid() == 0 else []
        return subprocess.Popen([*prefix, PROGRAMS / words[0], *words[1:]], stdout=self.log, stderr=subprocess.STDOUT)

    def client(self, *words, **variables):
        """Runs the official client."""
        command = [PROGRAMS / words[0], *map(str, words[1:])]
        return subprocess.run(command, capture_output=True, text=True, env={**os.environ, **variables}, timeout=SECONDS_MAX)

    def logged(self):
        return (self.folder / "log").read_text(errors="replace")

    def stop(self):
        self.process.terminate()
        self.process.wait()
        shutil.rmtree(self.folder, ignore_errors=True)

    def secret(self, username, password, **members):
        """Returns a secret in the format of AWS's functions."""
        place = {"engine": self.engine, "host": HOST, "port": self.port}
        return {**place, "username": username, "password": password, **members}

    def administrator(self):
        return self.secret(ADMINISTRATOR, ADMINISTRATOR_PASSWORD)

    def is_up(self):
        return self.works(self.administrator())

    def works(self, secret):
        """Returns true if an application can log in and read with a secret."""
        return self.query(secret, self.probe).returncode == 0

    def refused(self, username):
        """Returns true if the server has refused a login of this user."""
        refusals = ("authentication failed", "Access denied")
        return any(username in line and any(words in line for words in refusals) for line in self.logged().splitlines())

    def execute(self, statement):
        answer = self.query(self.administrator(), statement)
        assert answer.returncode == 0, answer.stderr


class PostgreSql(Server):
    engine = "postgres"
    probe = "SELECT count(*) FROM of_app"

    def start(self):
        password = self.folder / "password"
        password.write_text(ADMINISTRATOR_PASSWORD)
        data = self.folder / "data"
        self.run("initdb", "-D", data, "-U", ADMINISTRATOR, f"--pwfile={password}", "--auth=scram-sha-256", "--no-sync",
                 "--locale=C", "-E", "UTF8")
        settings = {"listen_addresses": HOST, "port": self.port, "unix_socket_directories": "", "fsync": "off", "ssl": "on",
                    "ssl_cert_file": self.certificate, "ssl_key_file": self.key, "log_statement": "all"}
        return self.launch("postgres", "-D", data, *[word for name, value in settings.items() for word in ("-c", f"{name}={value}")])

    def query(self, secret, statement):
        place = f"host={HOST} port={self.port} dbname=postgres sslmode=require user={secret['username']}"
        return self.client("psql", "-X", "-v", "ON_ERROR_STOP=1", "-c", statement, place, PGPASSWORD=secret["password"])

    def is_up(self):
        return self.query(self.administrator(), "CREATE TABLE IF NOT EXISTS of_app (a int)").returncode == 0

    def create_user(self, name, password):
        self.execute(f"CREATE ROLE {name} LOGIN PASSWORD '{password}'")
        self.execute(f"GRANT SELECT ON of_app TO {name}")


class MariaDb(Server):
    engine = "mariadb"
    probe = "SELECT count(*) FROM app.of_app"

    def start(self):
        data, first = self.folder / "data", self.folder / "first.sql"
        self.run("mariadb-install-db", f"--datadir={data}", "--auth-root-authentication-method=normal", "--skip-test-db")
        first.write_text(f"""CREATE USER {ADMINISTRATOR}@'%' IDENTIFIED BY '{ADMINISTRATOR_PASSWORD}';
GRANT ALL ON *.* TO {ADMINISTRATOR}@'%' WITH GRANT OPTION;
CREATE DATABASE app;
CREATE TABLE app.of_app (a int);
""")
        settings = {"datadir": data, "init-file": first, "bind-address": HOST, "port": self.port, "socket": self.folder / "socket",
                    "skip-name-resolve": 1, "general-log": 1, "general-log-file": self.folder / "statements", "log-warnings": 2,
                    "ssl-cert": self.certificate, "ssl-key": self.key, "innodb-flush-log-at-trx-commit": 0}
        return self.launch("mariadbd", *[f"--{name}={value}" for name, value in settings.items()])

    def logged(self):
        statements = self.folder / "statements"
        return super().logged() + (statements.read_text(errors="replace") if statements.exists() else "")

    def query(self, secret, statement):
        return self.client("mariadb", f"--host={HOST}", f"--port={self.port}", "--ssl", f"--user={secret['username']}", "-e", statement,
                           MYSQL_PWD=secret["password"])

    def create_user(self, name, password):
        self.execute(f"CREATE USER {name}@'%' IDENTIFIED BY '{password}'")
        self.execute(f"GRANT SELECT ON app.* TO {name}@'%'")


class Redis(Server):
    """The log is the file with its users, which must contain their hashes."""

    engine = "redis"
    alternates = False
    probe = "GET of_app"

    def start(self):
        users = self.folder / "users.acl"
        users.write_text(f"user default off\nuser {ADMINISTRATOR} on >{ADMINISTRATOR_PASSWORD} ~* &* +@all\n")
        settings = {"bind": HOST, "port": 0, "tls-port": self.port, "tls-cert-file": self.certificate, "tls-key-file": self.key,
                    "tls-auth-clients": "no", "aclfile": users, "save": "", "dir": self.folder}
        return self.launch("redis-server", *[str(word) for name, value in settings.items() for word in (f"--{name}", value)])

    def logged(self):
        return super().logged() + (self.folder / "users.acl").read_text()

    def refused(self, username):
        return username in self.query(self.administrator(), "ACL LOG").stdout

    def query(self, secret, statement):
        return self.client("redis-cli", "-e", "--tls", "--insecure", "-h", HOST, "-p", self.port, "--no-auth-warning",
                           "--user", secret["username"], *statement.split(), REDISCLI_AUTH=secret["password"])

    def create_user(self, name, password):
        self.execute(f"ACL SETUSER {name} on >{password} ~* +get +info +acl|setuser +acl|save")
