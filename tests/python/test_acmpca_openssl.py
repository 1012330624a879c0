"""Private CA accepts the requests and the certificates that OpenSSL produces, and each rejection names its cause."""

import base64

import pytest
from authorities import TEMPLATE, create, issue, root, verify
from openssl_pki import AUTHORITY, LAYOUTS, PSS, key, request, run, self_signed, version_1
from wires import Aws, refusal

WIRE = Aws()
EC = ("EC_prime256v1", "SHA256WITHECDSA")


@pytest.fixture(scope="module")
def top():
    return root(WIRE, *EC)


@pytest.fixture(scope="module")
def subordinate():
    """The ARN of a subordinate authority, and its signing request."""
    arn = create(WIRE, "SUBORDINATE", *EC)
    return arn, WIRE.pca.GetCertificateAuthorityCsr(CertificateAuthorityArn=arn)["Csr"].encode()


@pytest.mark.parametrize(("kind", "options"), [
    ("rsa", PSS),
    ("rsa", f"{PSS} -sigopt rsa_pss_saltlen:max -sha512"),
    ("rsa", f"{PSS} -sigopt rsa_pss_saltlen:20 -sha384"),
    ("rsa", "-sha1"),
    ("P-256", "-sha1"),
    ("P-384", "-newhdr -text"),
    ("P-521", "-sha384"),
    ("ed25519", ""),
])
def test_a_request_is_accepted_with_its_own_signature_only(top, tmp_path, kind, options):
    csr = request(key(kind), options=options)
    assert verify(tmp_path, issue(WIRE, top, csr)) == "www.example.com"
    der = run("req -in csr -outform DER", csr=csr).replace(b"www.example", b"xxx.example")
    assert refusal(issue, wire=WIRE, authority=top, csr=run("req -in csr -inform DER", csr=der)) == (
        "MalformedCSRException", "Malformed CSR. The signature of the request is not valid.")


@pytest.mark.parametrize("layout", LAYOUTS)
def test_the_layout_of_a_request_does_not_count(top, tmp_path, layout):
    assert verify(tmp_path, issue(WIRE, top, LAYOUTS[layout](request(key("P-256"))))) == "www.example.com"


def test_a_rejected_request_names_the_cause(top):
    for csr, expected in [
        (request(key("rsa"), options="-md5"), "The signature algorithm md5WithRSAEncryption"),
        (request(key("rsa"), options=f"{PSS} -sha1"), "must use SHA-256, SHA-384 or SHA-512"),
        (request(key("rsa1024")), "at least 2048 bits"),
        (request(key("rsa-pss")), "1.2.840.113549.1.1.10"),
        (request(key("brainpoolP256r1")), "1.3.36.3.3.2.8.1.1.7"),
        (request(key("explicit")), "must name its curve"),
        (request(key("P-256"), options="-outform DER"), "The data is binary"),
        (key("P-256"), "a section PRIVATE KEY where CERTIFICATE REQUEST is expected"),
    ]:
        code, message = refusal(issue, wire=WIRE, authority=top, csr=csr)
        assert code == "MalformedCSRException" and expected in message, message


@pytest.mark.parametrize(("names", "expected"), [
    ("3000", "must not be empty"),
    ("3002 8200", "must not be empty"),
    ("3003 820120", "must not be empty"),
    ("3005 820161 8600", "must not be empty"),
    ("3004 a4023000", "must not be empty"),
    ("3005 8203610062", "NUL"),
    ("3005 8103610062", "NUL"),
    ("3005 8603610062", "NUL"),
    ("300d a00b 06022a03 a005 0c03610062", "NUL"),
    ("3012 a410 300e 310c 300a 0603550403 0c03610062", "NUL"),
    ("3005 87030a0000", "4 or 16 bytes"),
    ("616263", "not valid DER"),
    ("308103 820161", "not valid DER"),
    ("3003 820161 00", "not valid DER"),
    ("3004 8202c3a9", "not valid DER"),
], ids=[
    "no names", "empty DNS name", "blank DNS name", "empty second name", "empty directory name", "NUL in a DNS name",
    "NUL in an e-mail address", "NUL in a URI", "NUL in an other name", "NUL in a directory name", "short IP address",
    "plain text", "long form of a length", "trailing byte", "not ASCII",
])
def test_malformed_alternative_names_are_not_signed(top, names, expected):
    der = bytes.fromhex(names)
    in_request = {"csr": request(key("P-256"), options=f"-addext subjectAltName=DER:{der.hex()}")}
    custom = {"ObjectIdentifier": "2.5.29.17", "Value": base64.b64encode(der).decode()}
    for members in (in_request, passed_through(Extensions={"CustomExtensions": [custom]})):
        code, message = refusal(issue, wire=WIRE, authority=top, **members)
        assert code == "InvalidArgsException" and expected in message, message


def passed_through(**added):
    """Returns the arguments of `issue` for a valid signing request with this ApiPassthrough."""
    return {"csr": request(key("P-256")), "TemplateArn": TEMPLATE.format("EndEntityCertificate_APIPassthrough"), "ApiPassthrough": added}


@pytest.mark.parametrize(("added", "expected"), [
    ({"Extensions": {"SubjectAlternativeNames": [{"DnsName": ""}]}}, "must not be empty"),
    ({"Extensions": {"SubjectAlternativeNames": [{"DnsName": "bank.example\0.other.example"}]}}, "NUL"),
    ({"Subject": {"CommonName": "bank.example\0.other.example"}}, "NUL"),
], ids=["empty", "NUL", "NUL in the subject"])
def test_malformed_names_of_the_api_are_not_signed(top, added, expected):
    code, message = refusal(issue, wire=WIRE, authority=top, **passed_through(**added))
    assert code == "InvalidArgsException" and expected in message, message


def test_each_kind_of_alternative_name_of_openssl_is_signed(top, tmp_path):
    names = "DNS:*.example.com,email:a@example.com,URI:spiffe://a/b,IP:10.0.0.1,IP:::1,RID:1.2.3,otherName:msUPN;UTF8:a@example.com"
    issued = issue(WIRE, top, request(key("P-256"), options=f"-addext subjectAltName={names}"))
    assert verify(tmp_path, issued) == "www.example.com"
    assert b"UPN::a@example.com" in run("x509 -in leaf -noout -ext subjectAltName", leaf=issued["Certificate"].encode())


@pytest.mark.parametrize("usage", ["digitalSignature,cRLSign", "DER:0500"], ids=["other usages", "undecodable"])
def test_each_key_usage_in_the_chain_of_an_authority_needs_key_cert_sign(subordinate, usage):
    arn, csr = subordinate
    restricted = f"{AUTHORITY}\nkeyUsage=critical,{usage}"
    for of_root, of_subordinate in [(AUTHORITY, restricted), (restricted, AUTHORITY)]:
        outside = self_signed("P-256", extensions=of_root)
        certificate = outside.sign(csr, f"{of_subordinate}\nauthorityKeyIdentifier=none")
        code, message = refusal(WIRE.pca.ImportCertificateAuthorityCertificate, CertificateAuthorityArn=arn,
                                Certificate=certificate, CertificateChain=outside.certificate)
        assert code == "MalformedCertificateException" and "keyCertSign" in message, message


@pytest.mark.parametrize(("kind", "own_options", "options"), [("rsa", PSS, PSS), ("rsa", "-sha1", ""), ("ed25519", "", "")])
def test_an_authority_can_be_below_a_root_of_openssl(subordinate, tmp_path, kind, own_options, options):
    arn, csr = subordinate
    usage = "\nkeyUsage=critical,keyCertSign,cRLSign"
    outside = self_signed(kind, own_options, extensions=AUTHORITY + usage)
    WIRE.pca.ImportCertificateAuthorityCertificate(
        CertificateAuthorityArn=arn, Certificate=outside.sign(csr, AUTHORITY + usage, options, days=45),
        CertificateChain=LAYOUTS["byte order marks"](outside.certificate))
    assert verify(tmp_path, issue(WIRE, arn, request(key("P-256")))) == "www.example.com"


def test_a_rejected_certificate_of_an_authority_names_the_cause(subordinate):
    arn, csr = subordinate
    for outside, options, expected in [
        (self_signed("rsa"), "-sha1", "SHA1WITHRSA is accepted only for a root"),
        (self_signed("rsa"), "-sha224", "sha224WithRSAEncryption"),
        (version_1("old-root"), "", "X.509 version 3"),
    ]:
        code, message = refusal(WIRE.pca.ImportCertificateAuthorityCertificate, CertificateAuthorityArn=arn,
                                Certificate=outside.sign(csr, AUTHORITY, options), CertificateChain=outside.certificate)
        assert code == "MalformedCertificateException" and expected in message, message


def test_a_full_chain_is_stored_without_the_certificate(subordinate):
    arn, csr = subordinate
    outside = self_signed("P-256")
    certificate = outside.sign(csr, AUTHORITY)
    WIRE.pca.ImportCertificateAuthorityCertificate(
        CertificateAuthorityArn=arn, Certificate=certificate, CertificateChain=certificate + outside.certificate)
    stored = WIRE.pca.GetCertificateAuthorityCertificate(CertificateAuthorityArn=arn)
    assert stored["CertificateChain"].split() == outside.certificate.decode().split()


@pytest.mark.parametrize("subtree", ["excluded", "permitted"])
@pytest.mark.parametrize(("name", "string_type", "matches"), [
    ("Big Bank", "UTF8", True),
    ("bIG bANK", "UTF8", True),
    ("Big   Bank", "UTF8", True),
    ("Big Bank", "PRINTABLE", True),
    ("BIG Bank", "T61", True),
    ("BIG Bank", "BMP", True),
    ("BigBank", "UTF8", False),
])
def test_directory_names_match_in_any_case_spacing_and_encoding(subordinate, subtree, name, string_type, matches):
    arn, csr = subordinate
    outside = self_signed("P-256")
    extensions = f"{AUTHORITY}\nnameConstraints=critical,{subtree};dirName:name\n[name]\nO=Big Bank"
    WIRE.pca.ImportCertificateAuthorityCertificate(
        CertificateAuthorityArn=arn, Certificate=outside.sign(csr, extensions, days=45), CertificateChain=outside.certificate)

    mask = {"PRINTABLE": 0x2, "T61": 0x4, "BMP": 0x800, "UTF8": 0x2000}[string_type]
    config = f"[req]\nprompt=no\nstring_mask=MASK:{mask}\ndistinguished_name=name\n[name]\nO={name}\nCN=a"
    leaf = run("req -new -key key -config config", key=key("P-256"), config=config.encode())
    if matches == (subtree == "permitted"):
        assert "Certificate" in issue(WIRE, arn, leaf)
    else:
        code, message = refusal(issue, wire=WIRE, authority=arn, csr=leaf)
        assert code == "ValidationException" and "name constraints" in message.lower(), message
