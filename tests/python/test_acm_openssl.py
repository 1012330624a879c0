"""ImportCertificate accepts what OpenSSL produces, and each rejection names its cause."""

import pytest
from openssl_pki import AUTHORITY, LAYOUTS, PSS, SERVER, Holder, key, request, run, self_signed, version_1
from wires import Aws, refusal

ACM = Aws().acm
ROOT = self_signed("P-256")
MIDDLE = ROOT.issue(name="middle", extensions=AUTHORITY)
LEAF = MIDDLE.issue()
CHAIN = MIDDLE.certificate + ROOT.certificate


def parts(holder, chain=None):
    return {"Certificate": holder.certificate, "PrivateKey": holder.key, **({"CertificateChain": chain} if chain else {})}


def imported(**members):
    """Returns the description and the contents of a certificate, which is deleted again."""
    named = ACM.ImportCertificate(**members)
    found = {**ACM.DescribeCertificate(**named)["Certificate"], **ACM.GetCertificate(**named)}
    ACM.DeleteCertificate(**named)
    return found


def cause(**members):
    code, message = refusal(ACM.ImportCertificate, **members)
    assert code == "ValidationException", message
    return message


@pytest.mark.parametrize(("kind", "options", "algorithm"), [
    ("rsa", "-sha1", "SHA1WITHRSA"),
    ("rsa", "-sha512", "SHA512WITHRSA"),
    ("rsa", PSS, "SHA256WITHRSA_PSS"),
    ("rsa", f"{PSS} -sigopt rsa_pss_saltlen:max -sha512", "SHA512WITHRSA_PSS"),
    ("rsa", f"{PSS} -sigopt rsa_pss_saltlen:digest -sha384", "SHA384WITHRSA_PSS"),
    ("rsa", f"{PSS} -sigopt rsa_pss_saltlen:20", "SHA256WITHRSA_PSS"),
    ("rsa", f"{PSS} -sigopt rsa_pss_saltlen:0", "SHA256WITHRSA_PSS"),
    ("rsa-pss", "", "SHA256WITHRSA_PSS"),
    ("P-256", "-sha1", "SHA1WITHECDSA"),
    ("P-256", "-sha512", "SHA512WITHECDSA"),
    ("P-521", "-sha256", "SHA256WITHECDSA"),
    ("secp256k1", "-sha384", "SHA384WITHECDSA"),
    ("ed25519", "", "ED25519"),
])
def test_signatures_of_authorities_are_verified(kind, options, algorithm):
    root = self_signed(kind, options)
    leaf = root.issue(options=options)
    assert imported(**parts(leaf, root.certificate))["SignatureAlgorithm"] == algorithm
    other_key = key(kind, "forger")
    forged = Holder(run("x509 -in root -key key", root=root.certificate, key=other_key), other_key)
    assert 'The key of "CN=root" has not signed' in cause(**parts(forged.issue(options=options), root.certificate))


@pytest.mark.parametrize(("kind", "options"), [("rsa", PSS), ("rsa", "-sha1"), ("P-521", "")])
def test_a_self_signed_certificate_is_imported(kind, options):
    own = self_signed(kind, options, "www.example.com", SERVER)
    assert imported(**parts(own))["DomainName"] == "www.example.com"


@pytest.mark.parametrize("chain", [None, MIDDLE.certificate, CHAIN], ids=["none", "without the root", "whole"])
def test_the_chain_is_optional_and_what_is_returned_can_be_imported(chain):
    found = imported(**parts(LEAF, chain))
    assert (found["Issuer"], found["Options"]["Export"]) == ("middle", "DISABLED")
    assert found["CertificateChain"].encode() == (chain or LEAF.certificate)
    assert imported(**parts(LEAF, found["CertificateChain"].encode()))["Serial"] == found["Serial"]


def test_a_root_may_be_of_version_1():
    root = version_1("old-root")
    assert imported(**parts(root.issue(), root.certificate))["Issuer"] == "old-root"


def test_only_a_self_signed_root_may_lack_basic_constraints():
    root = self_signed("P-256", extensions=SERVER)
    assert b"Basic Constraints" not in run("x509 -in root -noout -text", root=root.certificate)
    assert imported(**parts(root.issue(), root.certificate))["CertificateChain"].encode() == root.certificate

    no_authority = self_signed("P-256", extensions="basicConstraints=CA:FALSE")
    named_as_its_issuer = ROOT.issue("P-384", "root")
    for issuer in (no_authority, named_as_its_issuer):
        assert "do not say that it is a CA" in cause(**parts(issuer.issue(), issuer.certificate))


@pytest.mark.parametrize("layout", LAYOUTS)
def test_the_layout_of_the_files_does_not_count(layout):
    found = imported(**{name: LAYOUTS[layout](text) for name, text in parts(LEAF, CHAIN).items()})
    assert (found["Certificate"].encode(), found["CertificateChain"].encode()) == (LEAF.certificate, CHAIN)


def test_the_output_of_other_commands_is_imported():
    files = {"leaf": LEAF.certificate, "key": LEAF.key, "chain": CHAIN}
    bundle = run("pkcs12 -export -in leaf -inkey key -certfile chain -name www -passout pass:", **files)
    leaf, private_key, chain = (run(f"pkcs12 -in bundle -passin pass: {options}", bundle=bundle)
                                for options in ("-clcerts -nodes", "-nocerts -nodes", "-cacerts -nokeys"))
    assert b"Bag Attributes" in leaf and b"PRIVATE KEY" in leaf
    assert imported(**parts(Holder(leaf, private_key), chain))["CertificateChain"].encode() == CHAIN
    with_parameters = run("ecparam -name prime256v1") + run("ec -in key", **files)
    assert imported(**parts(Holder(run("x509 -in leaf -text", **files), with_parameters)))["Issuer"] == "middle"


@pytest.mark.parametrize("mask", ["MASK:0x4", "MASK:0x800"], ids=["TeletexString", "BMPString"])
def test_a_common_name_may_have_an_old_string_type(mask):
    config = f"[req]\ndistinguished_name=name\nstring_mask={mask}\n[name]\n".encode()
    csr = request(LEAF.key, "*.example.com", "-config config", config=config)
    assert imported(**parts(Holder(ROOT.sign(csr, SERVER), LEAF.key)))["DomainName"] == "*.example.com"


def test_a_rejected_certificate_or_key_names_the_cause():
    files = {"leaf": LEAF.certificate, "key": LEAF.key}
    compressed = run("ec -in key -conv_form compressed", **files)
    for holder, expected in [
        (version_1("www.example.com"), "The certificate is of X.509 version 1."),
        (Holder(run("x509 -in leaf -outform DER", **files), LEAF.key), "The data is binary, such as DER"),
        (Holder(LEAF.certificate.decode().encode("utf-16"), LEAF.key), "The text is in UTF-16."),
        (Holder(run("crl2pkcs7 -nocrl -certfile leaf", **files), LEAF.key), "a section PKCS7 where CERTIFICATE is expected"),
        (Holder(request(LEAF.key), LEAF.key), "a section CERTIFICATE REQUEST where"),
        (Holder(LEAF.certificate[:-30], LEAF.key), "The PEM text is incomplete"),
        (Holder(LEAF.certificate, run("pkey -in key -outform DER", **files)), "It must be PEM with a section PRIVATE KEY"),
        (Holder(LEAF.certificate, run("pkey -in key -aes256 -passout pass:word", **files)), "should not be encrypted"),
        (Holder(ROOT.sign(request(compressed), SERVER), compressed), "is a compressed point"),
        (self_signed("rsa", "-sha224"), "The signature algorithm sha224WithRSAEncryption"),
        (ROOT.issue(name="root", kind="P-384"), "Provided certificate is not a valid self signed."),
        *((ROOT.issue(kind), "The key of the certificate must be") for kind in
          ("rsa1024", "rsa-pss", "ed25519", "secp256k1", "brainpoolP256r1", "explicit")),
    ]:
        assert expected in cause(**parts(holder))


@pytest.mark.parametrize("layout", LAYOUTS)
def test_a_full_chain_is_returned_as_it_was_imported(layout):
    stored = imported(**parts(LEAF, LAYOUTS[layout](LEAF.certificate + CHAIN)))
    assert stored["CertificateChain"].encode() == LEAF.certificate + CHAIN


def test_a_rejected_chain_names_the_cause():
    for leaf, chain, expected in [
        (LEAF, ROOT.certificate + MIDDLE.certificate, 'The issuer of "CN=www.example.com" is "CN=middle", but "CN=root" follows it.'),
        (LEAF, MIDDLE.issue().certificate + CHAIN, "must have no other certificate for its key."),
        (LEAF, LEAF.certificate + ROOT.certificate, 'is "CN=middle", but "CN=root" follows it.'),
        (LEAF, LEAF.certificate + MIDDLE.certificate * 2, 'certificate is: 2. The issuer of "CN=middle"'),
        (LEAF, MIDDLE.certificate * 2, 'certificate is: 1. The issuer of "CN=middle" is "CN=root"'),
        (LEAF, CHAIN.split(b"\n", 1)[1], "its BEGIN and END lines do not match"),
        (LEAF.issue(name="below"), LEAF.certificate, "do not say that it is a CA"),
    ]:
        assert expected in cause(**parts(leaf, chain))
    for kind, options, expected in [
        ("rsa1024", "", "at least 2048 bits"),
        ("rsa", "-md5", "md5WithRSAEncryption"),
        ("rsa", f"{PSS} -sigopt rsa_mgf1_md:sha1", "MGF1 with the same hash"),
        ("brainpoolP256r1", "", "1.3.36.3.3.2.8.1.1.7"),
        ("ed448", "", "1.3.101.113"),
    ]:
        root = self_signed(kind, options)
        leaf = root.issue(options=options)
        assert expected in cause(**parts(leaf, root.certificate))
        assert imported(**parts(leaf))["Issuer"] == "root"


def test_a_reimport_takes_no_tags():
    named = ACM.ImportCertificate(**parts(LEAF, CHAIN))
    assert cause(**named, **parts(LEAF, CHAIN), Tags=[{"Key": "a", "Value": "b"}]) == "Tagging is not permitted on re-import."
    ACM.DeleteCertificate(**named)
