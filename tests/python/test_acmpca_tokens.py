"""Each account has its own idempotency tokens, also at an authority that accounts share."""

import json

from authorities import end_entity, issue, root, verify
from wires import other_account


def test_accounts_that_share_an_authority_do_not_share_tokens(wire, tmp_path):
    other, account = other_account(wire)
    top = root(wire, "EC_prime256v1", "SHA256WITHECDSA")
    actions = ["acm-pca:IssueCertificate", "acm-pca:GetCertificate", "acm-pca:DescribeCertificateAuthority"]
    statement = {"Effect": "Allow", "Principal": {"AWS": account}, "Action": actions, "Resource": top}
    wire.pca.PutPolicy(ResourceArn=top, Policy=json.dumps({"Version": "2012-10-17", "Statement": [statement]}))

    def issued_name(caller, name, token):
        return verify(tmp_path, issue(caller, top, end_entity(name), IdempotencyToken=token))

    for token, first, second in ("a", wire, other), ("b", other, wire):
        assert issued_name(first, "first.example.com", token) == "first.example.com"
        assert issued_name(second, "second.example.com", token) == "second.example.com"
        assert issued_name(first, "retry.example.com", token) == "first.example.com"
        assert issued_name(second, "retry.example.com", token) == "second.example.com"
    wire.pca.DeletePolicy(ResourceArn=top)
