"""Shrinks the steps before a finding to a short list that repeats it, and describes the result."""

import time

from .search import replay
from .step import KINDS

#: After this time, the shortest list so far is good enough.
SECONDS_MAX = 120


def describe(servers, seed, walk, finding):
    """Returns the report of a finding: a list of steps for `--replay`, with everything else in comments."""
    shrinker = Shrinker(servers, walk, finding)
    shrinker.remove_steps()
    shrinker.remove_arguments()

    output = [f"#   {line}" for line in shrinker.turns[-1].output]
    return "\n".join([f"# seed {seed}: {shrinker.finding}", *map(str, shrinker.steps), *output])


class Shrinker:
    def __init__(self, servers, walk, finding):
        self.servers, self.plant, self.finding = servers, walk.plant, finding
        self.deadline = time.monotonic() + SECONDS_MAX
        self.turns = []
        self.accept(walk)

    @property
    def steps(self):
        return [turn.step for turn in self.turns]

    def remove_steps(self):
        self.attempt([turn.step for turn in self.turns[:-1] if turn.has_succeeded] + self.steps[-1:])

        size = len(self.turns) // 2
        while size > 1:
            self.remove_runs(size)
            size //= 2

        # The removal of one step can make another needless.
        previous = None
        while self.steps != previous:
            previous = self.steps
            self.remove_runs(1)

    def remove_runs(self, size):
        """Begins at the end, because a later step can need an earlier one."""
        end = len(self.turns) - 1
        while end > 0:
            start = max(0, end - size)
            self.attempt(self.steps[:start] + self.steps[end:])
            end = min(start, len(self.turns) - 1)

    def remove_arguments(self):
        for index, step in enumerate(self.steps):
            for name in step.arguments:
                # A simpler step can make the list shorter.
                if index < len(self.turns) and is_optional(KINDS[step.name].choices[name]) and self.steps[index].name == step.name:
                    steps = self.steps
                    arguments = {key: argument for key, argument in steps[index].arguments.items() if key != name}
                    steps[index] = steps[index]._replace(arguments=arguments)
                    self.attempt(steps)

    def attempt(self, steps):
        if time.monotonic() < self.deadline and steps != self.steps:
            self.accept(replay(self.servers, steps, self.plant))

    def accept(self, walk):
        """Takes the steps of a walk if it has the finding."""
        for finding, count in walk.findings:
            if finding.signature == self.finding.signature:
                self.finding, self.turns = finding, walk.trail.turns[:count]
                return


def is_optional(choice):
    return choice.__name__.endswith("_or_none") if callable(choice) else None in choice
