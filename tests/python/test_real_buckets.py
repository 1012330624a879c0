"""Backups and trails in SeaweedFS, over TLS, by virtual hosts, through tinyproxy. The syslog server is a mock of RFC 5425."""

import contextlib
import json
import os
import ssl
import subprocess

import boto3
import botocore.config
import pytest
import real
import zones
from conftest import clock, make_client
from syslog_server import Syslog
from waiting import wait_for

BUCKET = """
[[s3_buckets]]
name = "{name}"
url = "https://s3.example.test:8334"
region = "us-east-1"
credentials = "{home}/credentials"
virtual_host = true
ca = "{ca}"
"""
CONFIG = "".join(BUCKET.format(name=name, home=real.HOME, ca=real.CA) for name in ("backups", "locked")) + f"""
[[syslog_buckets]]
name = "siem"
address = "localhost:6514"
tls = true
ca = "{real.CA}"

[backup]
bucket = "backups"
"""


def lockstep(*words):
    variables = {**os.environ, "LOCKSTEP_NODE": str(real.CONFIG.with_suffix(""))}
    return subprocess.run([zones.PROGRAM, *words], env=variables, capture_output=True, text=True)


@pytest.fixture(scope="module")
def s3():
    real.resolve("s3.example.test", "backups.s3.example.test", "locked.s3.example.test")
    real.write("credentials", "[other]\naws_access_key_id = B\naws_secret_access_key = b\naws_session_token = t\n"
               "[default]\naws_access_key_id = node\naws_secret_access_key = secret\n")
    identities = [{"name": "node", "credentials": [{"accessKey": "node", "secretKey": "secret"}], "actions": ["Admin"]}]
    options = [f"-dir={real.HOME}", "-ip=127.0.0.1", "-master.volumeSizeLimitMB=8", "-volume.max=100", "-master.raftHashicorp",
               "-master.telemetry=false", "-s3", f"-s3.config={real.write('s3.json', json.dumps({'identities': identities}))}",
               "-s3.port.https=8334", f"-s3.cert.file={real.CERTIFICATE}", f"-s3.key.file={real.KEY}", "-s3.domainName=s3.example.test"]
    proxy = real.write("proxy.conf", f'Port 3128\nListen 127.0.0.1\nBasicAuth ann hunter2\nLogFile "{real.HOME}/proxy.log"\n')
    client = boto3.client("s3", "us-east-1", endpoint_url="http://127.0.0.1:8333", aws_access_key_id="node", aws_secret_access_key="secret",
                          config=botocore.config.Config(s3={"addressing_style": "path"}))
    with real.serve(8334, "weed", "server", *options), real.serve(3128, "tinyproxy", "-d", "-c", proxy, as_user=True):
        wait_for(lambda: client.create_bucket(Bucket="backups"))
        client.create_bucket(Bucket="locked", ObjectLockEnabledForBucket=True)
        rule = {"ObjectLockEnabled": "Enabled", "Rule": {"DefaultRetention": {"Mode": "GOVERNANCE", "Days": 1}}}
        client.put_object_lock_configuration(Bucket="locked", ObjectLockConfiguration=rule)
        with contextlib.ExitStack() as stack:
            os.environ["HTTPS_PROXY"] = "http://ann:hunter2@127.0.0.1:3128"
            stack.enter_context(real.configured(CONFIG))
            del os.environ["HTTPS_PROXY"]
            yield client


def test_backups_go_through_the_proxy_and_a_versioned_bucket_is_reported(s3):
    def back_up():
        saved = lockstep("operator", "backup", "now")
        assert saved.returncode == 0, saved.stderr

    back_up()
    assert s3.list_objects_v2(Bucket="backups")["KeyCount"] > 3
    assert "CONNECT backups.s3.example.test:8334" in (real.HOME / "proxy.log").read_text()
    assert "keeps versions" not in lockstep("status").stdout
    s3.put_bucket_versioning(Bucket="backups", VersioningConfiguration={"Status": "Enabled"})
    back_up()
    wait_for(lambda: lockstep("status").stdout, lambda text: "keeps versions" in text)


def test_trails_reach_object_lock_and_syslog_with_tls(s3):
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(real.CERTIFICATE, real.KEY)
    syslog, trails = Syslog(6514, tls), make_client("cloudtrail")
    for bucket in "locked", "siem":
        trails.create_trail(Name=bucket, S3BucketName=bucket)
        trails.start_logging(Name=bucket)

    def delivered():
        make_client("kms").create_key(Description="x" * 8000)
        clock("5m")
        files = s3.list_objects_v2(Bucket="locked").get("Contents", [])
        return any(file["Key"].endswith(".json.gz") for file in files) and any("CreateKey" in one for one in syslog.messages)

    wait_for(delivered)
