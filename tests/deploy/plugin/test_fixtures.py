"""The wheel's pytest plugin. Each test finds an empty, healthy cluster, whatever the previous one did."""

import datetime
import os

import boto3
import pytest
from botocore.config import Config
from botocore.exceptions import ClientError, EndpointConnectionError
from lockstep_kms import Cluster


def fail_over(lockstep, fault):
    ssm = lockstep.client("ssm")
    first = fault()
    assert ssm.get_parameter(Name="/taken")["Parameter"]["Value"] == "1"
    assert lockstep.leader().name != first.name


def read_at(lockstep, zone):
    once = Config(retries={"total_max_attempts": 1})
    return lockstep.client("ssm", endpoint_url=lockstep.zones[zone], config=once).get_parameter(Name="/taken")


def break_every_zone(lockstep):
    assert os.environ["LOCKSTEP_ZONE_ENDPOINTS"].split(",") == list(lockstep.zones.values())
    with pytest.raises(RuntimeError, match="nowhere"):
        lockstep.kill("nowhere")

    isolated = lockstep.partition("leader")
    assert lockstep.leader().name != isolated
    with pytest.raises(ClientError) as rejected:
        read_at(lockstep, isolated)
    assert rejected.value.response["ResponseMetadata"]["HTTPStatusCode"] == 503

    second, third = (zone for zone in lockstep.zones if zone != isolated)
    assert lockstep.delay(second, milliseconds=20, direction="out", peer=third) == second
    assert lockstep.pause(second) == second
    assert lockstep.kill(third) == third
    with pytest.raises(EndpointConnectionError):
        read_at(lockstep, third)


def advance(lockstep):
    kms = lockstep.client("kms")
    key = kms.create_key()["KeyMetadata"]["KeyId"]
    kms.schedule_key_deletion(KeyId=key, PendingWindowInDays=7)
    lockstep.advance(days=8)
    with pytest.raises(kms.exceptions.NotFoundException):
        kms.describe_key(KeyId=key)


STEPS = {
    "kill": lambda lockstep: fail_over(lockstep, lockstep.kill_leader),
    "pause": lambda lockstep: fail_over(lockstep, lockstep.pause_leader),
    "every zone": break_every_zone,
    "advance": advance,
    "last": lambda _: None,
}


@pytest.mark.xdist_group("in order")
@pytest.mark.parametrize("step", STEPS)
def test_the_previous_test_leaves_nothing_behind(lockstep, step):
    assert abs(lockstep.now() - datetime.datetime.now(datetime.UTC)) < datetime.timedelta(hours=1)
    assert boto3.client("ssm").put_parameter(Name="/taken", Value="1", Type="String")["Version"] == 1
    STEPS[step](lockstep)


def test_a_failed_start_names_its_cause(tmp_path):
    with pytest.raises(RuntimeError, match="--nodes"):
        Cluster(tmp_path, ["--nodes", "99"])
