"""Runs the first container of one of the chart's pods, with the pod's directories in another place."""

import os
import pathlib
import re
import subprocess
import tomllib
from typing import Any

from documents import PROGRAM

DATA = "var/lib/lockstep/node"
CONFIG = "run/lockstep/lockstep.toml"


def prepare(files: dict[str, str], root: pathlib.Path, name: str, zone: str) -> dict[str, Any]:
    """Takes the data of the ConfigMap. Returns the configuration as the node reads it, with its defaults."""
    for directory in "etc/lockstep", "run/lockstep", "seals", DATA:
        (root / directory).mkdir(parents=True)
    # Kubernetes does this for `fsGroup`.
    (root / DATA).chmod(0o2770)
    for file, text in files.items():
        (root / "etc/lockstep" / file).write_text(re.sub(r'(?<=[ "])/(?=(etc|run|seals|var)/)', f"{root}/", text))
    subprocess.run([PROGRAM, "operator", "seal-key", root / "seals" / name], check=True, capture_output=True)
    (root / "seals" / name).chmod(0o440)

    subprocess.run(["sh", root / "etc/lockstep/prepare.sh"], env={**os.environ, "NAME": name, "ZONE": zone}, check=True)
    checked = subprocess.run([PROGRAM, "server", "--check", "--config", root / CONFIG], capture_output=True, text=True)
    assert checked.returncode == 0, checked.stderr
    return tomllib.loads(checked.stdout.replace(str(root), ""))
