"""Walks against a program for a given time, or replays a list of steps. Run it in tests/python. The exit code is 1 after a finding."""

import argparse
import collections
import itertools
import pathlib
import sys
import time

from . import exceptions
from .search import THEMES, replay, theme_of, walk_from_seed
from .shrinking import describe
from .step import KINDS, parse_steps
from .world import start_servers


def main():
    parser = argparse.ArgumentParser(prog="python -m walk", description=__doc__)
    parser.add_argument("program", type=pathlib.Path, help="the program lockstep")
    parser.add_argument("--seed", type=int, default=0, help="the seed of the first walk")
    parser.add_argument("--minutes", type=float, default=3, help="starts no walk after this time. 0 is one walk")
    parser.add_argument("--theme", action="append", choices=[theme.name for theme in THEMES], help="skips the seeds of other themes")
    parser.add_argument("--nodes", type=int, default=1, help="the nodes of each Region")
    parser.add_argument("--no-shrinking", action="store_true", help="prints a finding without its steps")
    parser.add_argument("--replay", type=pathlib.Path, nargs="+", metavar="FILE", help="prints each step of these lists with its output")
    arguments = parser.parse_args()

    with start_servers(arguments.program.resolve(), arguments.nodes) as servers:
        count = replay_files(servers, arguments.replay) if arguments.replay else search(servers, arguments)
    sys.exit(1 if count else 0)


def replay_files(servers, files):
    count = 0
    for file in files:
        walk = replay(servers, parse_steps(file.read_text()))
        print(f"# {file}")
        for turn in walk.trail.turns:
            print(turn.step, *(f"#   {line}" for line in turn.output), sep="\n")
        for finding, number in walk.findings:
            print(f"# step {number}: {finding}")
        count += len(walk.findings)
    return count


def search(servers, arguments):
    """Prints each kind of finding once, and goes on. Returns the number of findings."""
    started = time.monotonic()
    signatures, succeeded = collections.Counter(), collections.Counter()
    walks = steps = 0

    for seed in itertools.count(arguments.seed):
        if arguments.theme and theme_of(seed).name not in arguments.theme:
            continue
        try:
            walk = walk_from_seed(servers, seed)
        except Exception as error:
            error.add_note(f"in the walk of seed {seed}")
            raise
        walks, steps, succeeded = walks + 1, steps + len(walk.steps), succeeded + walk.succeeded

        for finding, _ in walk.findings:
            signatures[finding.signature] += 1
            if signatures[finding.signature] == 1:
                print(f"# after {time.monotonic() - started:.0f} s")
                print(f"# seed {seed}: {finding}" if arguments.no_shrinking else describe(servers, seed, walk, finding), "\n", flush=True)
        if time.monotonic() - started >= arguments.minutes * 60:
            break

    print(f"{walks} walks from seed {arguments.seed} to {seed}, with {steps} steps, in {time.monotonic() - started:.0f} s")
    print(f"steps without a success: {', '.join(name for name in KINDS if name not in succeeded) or 'none'}")
    print(f"exceptions: {', '.join(f'{name} ({count})' for name, count in exceptions.USES.most_common()) or 'none'}")
    for signature, count in signatures.most_common():
        print(f"{count} times: {' | '.join(signature)}")
    return signatures.total()


main()
