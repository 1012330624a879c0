"""Walks against a program for a given time, or replays a list of steps. Run it in tests/python. The exit code is 1 after a finding."""

import argparse
import collections
import itertools
import pathlib
import sys
import time
import traceback

from . import exceptions
from .search import THEMES, replay, theme_of, walk_from_seed
from .shrinking import describe
from .step import KINDS, parse_steps
from .world import start_servers

#: A reset neither turns the clock back nor removes audit records and backups.
WALKS_PER_CLUSTER = 500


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

    count = replay_files(arguments) if arguments.replay else Search(arguments).run()
    sys.exit(1 if count else 0)


def replay_files(arguments):
    """Returns the number of findings."""
    count = 0
    with start_servers(arguments.program.resolve(), arguments.nodes) as servers:
        for file in arguments.replay:
            walk = replay(servers, parse_steps(file.read_text()))
            print(f"# {file}")
            for turn in walk.trail.turns:
                print(turn.step, *(f"#   {line}" for line in turn.output), sep="\n")
            for finding, number in walk.findings:
                print(f"# step {number}: {finding}")
            count += len(walk.findings)
    return count


class Search:
    """Prints each kind of finding once, and goes on."""

    def __init__(self, arguments):
        self.arguments = arguments
        self.started = time.monotonic()
        self.signatures, self.succeeded = collections.Counter(), collections.Counter()
        self.seeds = []
        self.step_count = 0

    @property
    def seconds(self):
        return time.monotonic() - self.started

    @property
    def is_over(self):
        return bool(self.seeds) and self.seconds >= self.arguments.minutes * 60

    def run(self):
        """Returns the number of findings."""
        themes = self.arguments.theme
        seeds = (seed for seed in itertools.count(self.arguments.seed) if not themes or theme_of(seed).name in themes)
        while not self.is_over:
            with start_servers(self.arguments.program.resolve(), self.arguments.nodes) as servers:
                for seed in itertools.islice(seeds, WALKS_PER_CLUSTER):
                    if not self.walk(servers, seed) or self.is_over:
                        break

        print(f"{len(self.seeds)} walks from seed {self.seeds[0]} to {self.seeds[-1]}: {self.step_count} steps in {self.seconds:.0f} s")
        print(f"steps without a success: {', '.join(name for name in KINDS if name not in self.succeeded) or 'none'}")
        print(f"exceptions: {', '.join(f'{name} ({count})' for name, count in exceptions.USES.most_common()) or 'none'}")
        for signature, count in self.signatures.most_common():
            print(f"{count} times: {' | '.join(signature)}")
        return self.signatures.total()

    def walk(self, servers, seed):
        """Returns false after an error, such as HTTP 500. That counts as a finding, and the next walk gets a new cluster."""
        self.seeds.append(seed)
        try:
            walk = walk_from_seed(servers, seed)
            self.step_count += len(walk.steps)
            self.succeeded += walk.succeeded
            for finding, _ in walk.findings:
                self.report(servers, walk, finding)
        except Exception as error:
            self.signatures["an error", type(error).__name__] += 1
            print(f"# seed {seed}: an error\n{traceback.format_exc()}", flush=True)
            return False
        return True

    def report(self, servers, walk, finding):
        self.signatures[finding.signature] += 1
        if self.signatures[finding.signature] == 1:
            seed = self.seeds[-1]
            print(f"# after {self.seconds:.0f} s")
            print(f"# seed {seed}: {finding}" if self.arguments.no_shrinking else describe(servers, seed, walk, finding), flush=True)


main()
