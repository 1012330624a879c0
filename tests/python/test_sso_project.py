"""A team goes from a `.env` file to a running application on three nodes with TLS, and keeps working while a node is down."""

import shutil
import subprocess
import tomllib

import issuers
import sso
from test_sso_login import PORT, Terminal, follow
from waiting import SECONDS_MAX, wait_for
from zones import FOLDER, PROGRAM, are_ready

pytest_plugins = ["sso"]


class Developer(Terminal):
    """A person with a home directory, and a checkout in it."""

    def __init__(self, home):
        super().__init__(home)
        self.checkout = home / "shop"
        self.checkout.mkdir(parents=True)

    def lockstep(self, *arguments, code=0):
        ran = subprocess.run([PROGRAM, *arguments], cwd=self.checkout, env=self.variables, capture_output=True, text=True,
                             timeout=SECONDS_MAX)
        assert ran.returncode == code, ran.stdout + ran.stderr
        return ran.stdout + ran.stderr

    def sign_in(self, provider, *options):
        with subprocess.Popen([PROGRAM, "login", *PORT, *options], cwd=self.checkout, env=self.variables, stderr=subprocess.PIPE,
                              text=True) as login:
            try:
                url = next(line.strip() for line in login.stderr if line.startswith(f"{provider.url}/"))
                follow(provider.visit(url, provider.person("shop")))
                assert login.wait(SECONDS_MAX) == 0, login.stderr.read()
            finally:
                login.kill()


def turn_on_tls(zones, directory):
    """Returns the nodes' endpoints, and a bundle that also has a private key."""
    authority = issuers.Authority("cluster CA")
    certificate, key = authority.server("localhost", key=issuers.curve_key())
    (directory / "node.pem").touch(0o600)
    (directory / "node.pem").write_bytes(issuers.key_pem(key) + issuers.pem(certificate))
    (directory / "ca.pem").write_bytes(issuers.pem(authority.certificate) + issuers.key_pem(issuers.curve_key()))

    configs = sorted((FOLDER / "data").glob("*.toml"))
    for config in configs:
        config.write_text(config.read_text() + f'\n[tls]\ncertificate = "{directory}/node.pem"\nkey = "{directory}/node.pem"\n')
    zones.restart()
    ports = [tomllib.loads(config.read_text())["listen"]["clients"].split(":")[1] for config in configs]
    return [f"https://localhost:{port}" for port in ports], directory / "ca.pem"


def test_four_commands_and_a_colleague(provider, zones, tmp_path):
    sso.lockstep("access", "grant", "--write", "/dev/shop", "--sso-group", "shop", "--provider", provider.url)
    endpoints, ca = turn_on_tls(zones, tmp_path)

    ann = Developer(tmp_path / "ann")
    assert "--ca-bundle" in ann.lockstep("login", "--endpoint", endpoints[0], code=1)
    ann.sign_in(provider, "--endpoint", endpoints[0], "--ca-bundle", ca)
    assert endpoints[0] in ann.lockstep("setup", "shop")
    (ann.checkout / ".env").write_text("PORT=8080\n")
    ann.lockstep("parameter", "import", ".env")
    assert ann.lockstep("exec", "--", "printenv", "PORT") == "8080\n"
    assert "Sign-in ends" in ann.lockstep("whoami")
    assert "[default]" not in ann.config.read_text()

    file = ann.checkout / ".lockstep.toml"
    assert "PRIVATE" not in file.read_text() and str(tmp_path) not in file.read_text()
    file.write_text(file.read_text().replace(f'["{endpoints[0]}"]', repr(endpoints)))
    ann.lockstep("accept", "--yes")

    # The node of Ann's sign-in is down. Her credentials, and the sign-in of a colleague who has only the file, come from the others.
    zones.kill(0)
    assert ann.lockstep("exec", "--", "printenv", "PORT") == "8080\n"
    bob = Developer(tmp_path / "bob")
    shutil.copy(file, bob.checkout)
    bob.lockstep("accept", "--yes")
    bob.sign_in(provider)
    assert bob.lockstep("exec", "--", "printenv", "PORT") == "8080\n"
    assert "AccessDenied" in bob.lockstep("exec", "--env", "prod", "--", "true", code=1)

    zones.start(0)
    wait_for(are_ready)
