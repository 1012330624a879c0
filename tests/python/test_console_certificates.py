"""The console's certificate pages in Chromium: download, export, import, revocation and validation by e-mail.

The development cluster is reconfigured, so that public certificates wait for their validation."""

import re
import shlex
import urllib.parse
import urllib.request

import pytest
from conftest import ENDPOINT, make_client
from cryptography import x509
from cryptography.hazmat.primitives.serialization import load_pem_private_key
from openssl import openssl
from selenium.webdriver.common.keys import Keys
from selenium.webdriver.support.ui import Select
from test_console_access import page, without_dialogs  # noqa: F401, fixtures
from test_domain_validation import domains, mailboxes, zones  # noqa: F401, fixtures
from waiting import SECONDS_MAX, wait_for

# ruff: noqa: F811, the tests take the imported fixtures
PASSPHRASE = "correct horse"
KEPT = "return JSON.stringify([localStorage, sessionStorage, document.cookie, location.href, document.body.innerHTML])"


@pytest.fixture(scope="module")
def acm():
    return make_client("acm")


@pytest.fixture
def downloaded(page, tmp_path):
    """Presses the button of a file, and returns the saved bytes."""
    def download(name, inside="main", button=None):
        directory = tmp_path / inside
        page.driver.execute_cdp_cmd("Browser.setDownloadBehavior", {"behavior": "allow", "downloadPath": str(directory)})
        page.press(button or f"Download {name}", inside)
        return wait_for((directory / name).read_bytes)
    return download


@pytest.fixture(scope="module")
def files(tmp_path_factory):
    """A CA and two of its certificates, with their keys."""
    directory = tmp_path_factory.mktemp("pem")
    new = ["req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc"]
    openssl(directory, *new, "-subj", "/CN=Other CA", "-keyout", "ca.key", "-out", "ca.pem")
    for name in ("first", "second"):
        issuer = ["-CA", "ca.pem", "-CAkey", "ca.key", "-addext", "basicConstraints=CA:FALSE"]
        openssl(directory, *new, "-subj", f"/CN={name}.example.com", "-keyout", f"{name}.key", "-out", f"{name}.pem", *issuer)
    openssl(directory, "pkey", "-in", "first.key", "-aes256", "-passout", "pass:secret", "-out", "encrypted.key")
    openssl(directory, "x509", "-in", "first.pem", "-outform", "der", "-out", "first.der")
    return {path.name: path.read_bytes() for path in directory.iterdir()}


def shown_arn(page):
    return page.wait_for(lambda: re.search(r"arn:\S+:certificate/[\w-]+", page.one(".head").text)).group()


def choose(page, directory, **contents):
    for name, content in contents.items():
        (directory / f"{name}.txt").write_bytes(content)
        page.one(f"[name={name}_file]").send_keys(str(directory / f"{name}.txt"))


def export(page):
    page.reach("Export…").send_keys(Keys.ENTER)
    page.one("dialog [name=passphrase]").send_keys(PASSPHRASE, Keys.TAB, PASSPHRASE, Keys.ENTER)
    page.sees("Exported certificate")


def test_a_private_certificate_is_downloaded_exported_and_revoked(page, acm, downloaded, unique):
    page.open("certificates/~new")
    page.fill("name", f"{unique}.example.internal")
    Select(page.one("[name=authority]")).select_by_index(1)
    assert not page.one("[name=method]").is_displayed()
    page.press("Request certificate", "form")
    arn = shown_arn(page)
    wait_for(lambda: acm.describe_certificate(CertificateArn=arn)["Certificate"]["Status"] == "ISSUED")
    page.open("certificates/authorities")
    root = downloaded("ca.pem", button="Download")
    page.open(f"certificates/{arn.rsplit('/', 1)[1]}")
    certificate = downloaded("cert.pem")
    assert certificate.decode().strip() == acm.get_certificate(CertificateArn=arn)["Certificate"].strip()
    assert (downloaded("chain.pem"), downloaded("fullchain.pem")) == (root, certificate + root)

    page.press("Export…")
    page.one("dialog [name=passphrase]").send_keys(PASSPHRASE, Keys.TAB, "other", Keys.ENTER)
    page.sees("The two passphrases differ.")
    page.check_accessibility()
    page.press("Cancel", "dialog")
    export(page)
    key = downloaded("privkey.pem", "dialog")
    assert load_pem_private_key(key, PASSPHRASE.encode()).public_key() == x509.load_pem_x509_certificate(certificate).public_key()
    assert shlex.split(page.one(".command code").text)[2:7] == [
        "export-certificate", "--certificate-arn", arn, "--passphrase", "fileb://passphrase"]
    assert not re.search(f"{PASSPHRASE}|Y29ycmVjdCBob3JzZQ|PRIVATE KEY", page.run(KEPT))
    page.check_accessibility()
    close_and_wait_for_reload(page)

    page.reach("Revoke…").send_keys(Keys.ENTER)
    page.one("dialog select").send_keys("Key compromise")
    page.check_accessibility()
    page.reach("Revoke").send_keys(Keys.ENTER)
    page.wait_for(lambda: not page.all("dialog"))
    assert "Reason\nKey compromise" in page.one("main").text and "Export…" not in page.one("main").text
    described = acm.describe_certificate(CertificateArn=arn)["Certificate"]
    assert (described["Status"], described["RevocationReason"]) == ("REVOKED", "KEY_COMPROMISE")


def close_and_wait_for_reload(page):
    heading = page.one("main h1")
    page.press("Close", "dialog")
    page.wait_for(lambda: page.one("main h1") != heading)


@pytest.mark.parametrize("saved", [
    lambda pem: pem,
    lambda pem: b"\xef\xbb\xbf" + pem.replace(b"\n", b"\r\n") + b"\r\n\r\n \r\n",
    lambda pem: pem.decode().replace("\n", "\r\n").encode("utf-16"),
], ids=["clean", "bom-crlf-blank-lines", "utf-16"])
def test_files_are_imported_as_people_save_them(page, acm, files, tmp_path, saved):
    page.open("certificates")
    page.press("Import")
    choose(page, tmp_path, certificate=saved(files["first.pem"]), key=saved(files["first.key"]), chain=saved(files["ca.pem"]))
    page.press("Import certificate", "form")
    stored = acm.get_certificate(CertificateArn=shown_arn(page))
    assert (stored["Certificate"].encode(), stored["CertificateChain"].encode()) == (files["first.pem"], files["ca.pem"])
    assert shlex.split(page.one(".command code").text)[2:-4] == [
        "import-certificate", "--certificate", "fileb://cert.pem", "--certificate-chain", "fileb://chain.pem",
        "--private-key", "fileb://privkey.pem"]


def test_a_pasted_bundle_replaces_an_imported_certificate(page, acm, files):
    arn = acm.import_certificate(Certificate=files["first.pem"], PrivateKey=files["first.key"])["CertificateArn"]
    page.open(f"certificates/{arn.rsplit('/', 1)[1]}")
    assert len(page.all(".chain .at")) == 1 and not re.search("Export…|Revoke…|chain.pem", page.one("main").text)
    page.press("Reimport")
    page.enter("[name=certificate]", "\ufeff" + (files["second.key"] + files["second.pem"] + files["ca.pem"]).decode())
    page.press("Reimport certificate", "form")
    assert shown_arn(page) == arn
    stored = acm.get_certificate(CertificateArn=arn)
    assert (stored["Certificate"].encode(), stored["CertificateChain"].encode()) == (files["second.pem"], files["ca.pem"])
    assert "PRIVATE KEY" not in page.run(KEPT)


def test_the_files_of_a_full_chain_have_the_certificate_once(page, acm, files, downloaded):
    full_chain = files["first.pem"] + files["ca.pem"]
    imported = acm.import_certificate(Certificate=files["first.pem"], PrivateKey=files["first.key"], CertificateChain=full_chain)
    arn = imported["CertificateArn"]
    page.open(f"certificates/{arn.rsplit('/', 1)[1]}")
    assert (downloaded("chain.pem"), downloaded("fullchain.pem")) == (files["ca.pem"], full_chain)


def test_a_rejected_import_names_the_file_and_the_cause(page, files, tmp_path):
    for certificate, key, expected in [
        (files["first.der"], files["first.key"], "certificate.txt is not PEM"),
        (files["first.pem"][:-40], files["first.key"], "certificate.txt has a BEGIN line without its END line"),
        (files["first.key"], files["first.pem"], "certificate.txt has no certificate, but a section PRIVATE KEY"),
        (files["first.pem"], files["encrypted.key"], "key.txt is encrypted"),
        (files["first.pem"], files["second.key"], "The private key in key.txt does not belong to the certificate in certificate.txt."),
        (files["first.pem"], re.sub(rb"\n.*\n", b"\n", files["first.key"], count=1), "key.txt was rejected. The private key"),
        (files["first.pem"] + files["second.pem"], files["first.key"], "certificate.txt was rejected."),
        (files["ca.pem"] + files["first.pem"], files["first.key"], "does not belong to the first certificate in certificate.txt"),
    ]:
        page.open("certificates/~import")
        choose(page, tmp_path, certificate=certificate, key=key)
        page.press("Import certificate", "form")
        assert expected in page.one(".problem").text
    page.check_accessibility()


def test_a_public_certificate_is_validated_by_e_mail(page, acm, mailboxes, unique):
    name, parent = f"www.{unique}.example.com", f"{unique}.example.com"
    page.open("certificates/~new")
    page.fill("name", name)
    page.one("[name=method]").send_keys("By e-mail")
    page.fill("mailDomain", "example.org")
    page.reach("exportable").send_keys(Keys.SPACE)
    page.press("Request certificate", "form")
    page.sees("example.org is neither one of the domain names nor a parent of one.")
    page.check_accessibility()
    page.fill("mailDomain", parent)
    page.press("Request certificate", "form")
    arn = shown_arn(page)
    page.sees(f"hostmaster@{parent}")

    def mailed_to(domain):
        return [text for recipients, text in mailboxes.emails if f"admin@{domain}" in recipients]

    wait_for(lambda: mailed_to(parent))
    page.reach("Resend…").send_keys(Keys.ENTER)
    page.one("dialog select").send_keys(name)
    page.check_accessibility()
    page.press("Resend", "dialog")
    page.sees(f"hostmaster@{name}")
    link = re.search(r"http\S+/certificate-approval/\S+", wait_for(lambda: mailed_to(name))[0]).group()
    urllib.request.urlopen(ENDPOINT + urllib.parse.urlparse(link).path, b"", timeout=SECONDS_MAX).close()

    page.sees("Download cert.pem")
    assert "was exported" in page.one("main button.danger[aria-disabled=true]").get_attribute("title")
    export(page)
    close_and_wait_for_reload(page)
    page.press("Revoke…")
    page.press("Revoke", "dialog")
    wait_for(lambda: acm.describe_certificate(CertificateArn=arn)["Certificate"]["Status"] == "REVOKED")
