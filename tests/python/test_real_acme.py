"""Lockstep orders at Pebble, which asks a secondary of BIND that is three seconds behind. dehydrated orders at Lockstep."""

import json
import threading

import dns.message
import dns.opcode
import dns.query
import dns.update
import pytest
import real
import test_clients_certbot
from test_acm_requests import described
from wires import Aws

ZONE = "acme.example.net"
RECORDS = "$TTL 1\n@ SOA one hostmaster 1 3600 3600 86400 1\n@ NS one\n@ NS two\none A 127.0.0.1\ntwo A 127.0.0.2\n"
CONFIG = f"""
[public_certificates]
issuer = "https://localhost:14000/dir"
ca = "{real.CA}"
zone = {{ name = "{ZONE}", server = "127.0.0.1:53" }}
"""
role, server = test_clients_certbot.role, test_clients_certbot.server


@pytest.fixture(scope="module")
def wire():
    return Aws()


def bind(address, zone):
    real.write(f"{address}/zone", RECORDS)
    config = real.write(f"{address}/named.conf", f"""controls {{ }};
options {{ directory "{real.HOME}/{address}"; pid-file none; session-keyfile none; listen-on {{ {address}; }}; listen-on-v6 {{ none; }};
    recursion no; dnssec-validation no; notify no; }};
zone "{ZONE}" {{ file "zone"; {zone} }};""")
    return real.serve(53, "named", "-g", "-n", "1", "-c", config, host=address)


def notify_late(ended):
    while not ended.wait(3):
        notification = dns.message.make_query(ZONE, "SOA")
        notification.set_opcode(dns.opcode.NOTIFY)
        dns.query.udp(notification, "127.0.0.2", source="127.0.0.1", timeout=60)


def test_dehydrated_registers_with_a_binding(server):
    url, key_id, mac_key = server
    config = real.write("dehydrated/config", f'CA="{url}"\nEAB_KID="{key_id}"\nEAB_HMAC_KEY="{mac_key}"\nKEYSIZE=2048\n')
    assert "Done!" in real.run("dehydrated", "--config", config, "--register", "--accept-terms")


def test_an_order_waits_for_the_secondary(wire):
    real.run("ip", "address", "add", "127.0.0.2/8", "dev", "lo")
    pebble = {"listenAddress": "127.0.0.1:14000", "certificate": str(real.CERTIFICATE), "privateKey": str(real.KEY)}
    options = ["-config", real.write("pebble.json", json.dumps({"pebble": pebble})), "-dnsserver", "127.0.0.2:53"]
    ended = threading.Event()
    with (bind("127.0.0.1", "type primary; allow-update { any; }; allow-transfer { any; };"),
          bind("127.0.0.2", "type secondary; masterfile-format text; primaries { 127.0.0.1; };"),
          real.serve(14000, "pebble", *options, PEBBLE_VA_NOSLEEP="1", PEBBLE_WFE_NONCEREJECT="0"), real.configured(CONFIG)):
        threading.Thread(target=notify_late, args=[ended], daemon=True).start()
        try:
            arn = wire.acm.RequestCertificate(DomainName=f"shop.{ZONE}", ValidationMethod="DNS")["CertificateArn"]
            record = wire.acm.DescribeCertificate(CertificateArn=arn)["Certificate"]["DomainValidationOptions"][0]["ResourceRecord"]
            update = dns.update.UpdateMessage(ZONE)
            update.add(record["Name"], 1, "CNAME", record["Value"])
            dns.query.tcp(update, "127.0.0.1", timeout=60)
            assert described(wire, arn)["Status"] == "ISSUED"

        finally:
            ended.set()
        # The alias, and the answer of one order, added and deleted.
        assert dns.query.tcp(dns.message.make_query(ZONE, "SOA"), "127.0.0.1").answer[0][0].serial == 4
