"""An external key store proxy with TLS. The proxy is a mock. It runs here because AWS's API allows only port 443."""

import ssl

import pytest
import real
import xks_proxy
import zones
from botocore.exceptions import ClientError
from conftest import make_client
from databases import certify


def test_a_proxy_needs_a_certificate_from_key_store_ca() -> None:
    trusted, tls = real.HOME / "xks.pem", ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(real.CERTIFICATE, real.KEY)
    proxy, kms, own = xks_proxy.Proxy(443, tls=tls), make_client("kms"), zones.Zones()
    request = {
        "CustomKeyStoreName": "tls", "CustomKeyStoreType": "EXTERNAL_KEY_STORE", "XksProxyUriEndpoint": proxy.endpoint,
        "XksProxyUriPath": "/kms/xks/v1", "XksProxyConnectivity": "PUBLIC_ENDPOINT",
        "XksProxyAuthenticationCredential": {"AccessKeyId": xks_proxy.ACCESS_KEY_ID, "RawSecretAccessKey": xks_proxy.SECRET},
    }

    def is_rejected() -> None:
        with pytest.raises(ClientError, match=r"XksProxyUriUnreachableException.*cannot establish a TLS connection"):
            kms.create_custom_key_store(**request)
        assert proxy.requests == []

    is_rejected()  # by the system's authorities
    real.CONFIG.write_text(f'key_store_ca = "{trusted}"\n{real.ORIGINAL}')
    try:
        own.configure("", 53)
        is_rejected()  # the file is missing
        certify(real.HOME, trusted)
        is_rejected()  # by another authority
        trusted.write_bytes(real.CA.read_bytes())
        kms.create_custom_key_store(**request)
        assert proxy.requests[0][0] == "health"
    finally:
        own.close()
