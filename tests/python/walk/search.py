"""Walks: a seed chooses a theme and then each step. A list of steps can be replayed."""

import collections
import contextlib
import itertools
from collections.abc import Sequence
from typing import NamedTuple

from . import rules, steps  # noqa: F401 (the steps register themselves)
from .choices import PARAMETER, SECRET, Dice
from .observation import observe
from .step import KINDS, Inapplicable, Step, Turn, require
from .trail import Trail
from .world import ABROAD, HOME, OTHER, new_world

#: In steps. Most walks are short, because Eve knows more with every step, and fewer names are free.
LENGTHS = [15, 15, 25, 25, 50]
SUBJECTS_WITHOUT_VAULT = sorted({kind.subject for kind in KINDS.values()} - {"vault"})
MOSTLY_HOME = [HOME] * 6 + [ABROAD, OTHER]


class Theme(NamedTuple):
    """A fault needs a few certain steps on the same name. Those meet far more often in a walk that leaves most others out."""

    name: str
    #: The share of each subject in the steps.
    shares: dict[str, int]
    sites: Sequence[str] = (HOME,)
    #: A walk has the names of one of these lists of roots.
    roots: Sequence[list[str]] = ([PARAMETER], [SECRET])
    #: It chooses from all `choices.PALETTES`, and from these once more.
    palettes: Sequence[str] = ()
    #: How many folders of the palette it uses at most.
    folder_count: int = 3
    #: True if its first step creates a value with its guards, at the first site.
    begins_with_a_value: bool = True
    #: True if Eve may do only what grants allow.
    needs_grants: bool = False


THEMES = [
    Theme("parameters", dict(writes=4, values=6, guards=2, keys=1, reads=1), roots=[[PARAMETER]], folder_count=1),
    Theme("secrets", dict(writes=3, values=6, guards=2, rotations=2, reads=1), roots=[[SECRET]], folder_count=1),
    Theme("folders", dict(writes=3, folders=6, files=3, guards=1), roots=[[PARAMETER]], folder_count=1),
    Theme("copies", dict(writes=3, copies=5, files=2, guards=1, values=1, keys=1), palettes=["scoped key"] * 6),
    Theme("sources", dict(writes=3, guards=3, imports=4, values=1), [OTHER], palettes=["admission"] * 10, folder_count=1),
    Theme("conflicts", dict(writes=3, guards=3, imports=4, values=2), [OTHER, HOME], folder_count=1),
    Theme("mirrors", dict(writes=2, mirrors=4, copies=4, guards=1, values=1), [OTHER, HOME, HOME, HOME]),
    Theme("vault", dict(vault=12, writes=1, guards=2, values=1), roots=[[SECRET]], palettes=["admission", "tag"] * 4, folder_count=1,
          begins_with_a_value=False),
    Theme("restores", dict(writes=3, restores=5, guards=3, keys=2, values=3), folder_count=1),
    Theme("stacks", dict(stacks=7, writes=3, guards=1, keys=1, values=1), begins_with_a_value=False),
    Theme("replicas", dict(writes=3, replicas=5, guards=2, values=2, rotations=1, time=1), MOSTLY_HOME, [[SECRET]], folder_count=1),
    Theme("access", dict(writes=3, access=3, keys=4, reads=4, values=1, time=2)),
    Theme("grants", dict(writes=6, access=4, guards=1, values=1, reads=1), roots=[[PARAMETER]], folder_count=1, needs_grants=True),
    Theme("granted replicas", dict(writes=1, access=4, replicas=2), roots=[[SECRET]], folder_count=1, needs_grants=True),
    Theme("mixed", dict.fromkeys(SUBJECTS_WITHOUT_VAULT, 1) | dict(writes=4), MOSTLY_HOME, [[PARAMETER, SECRET]]),
]


def theme_of(seed):
    return THEMES[seed % len(THEMES)]


def best_theme_for(subject):
    return max(THEMES, key=lambda theme: theme.shares.get(subject, 0) / sum(theme.shares.values()))


def palette_of(seed):
    return Dice(seed, theme_of(seed), Trail()).palette_name


class Walk:
    """Takes steps in a world, and judges each."""

    def __init__(self, world, plant):
        self.world, self.plant = world, plant
        self.trail = Trail()
        #: Each finding, with the number of steps up to it.
        self.findings = []

    @property
    def steps(self):
        return [turn.step for turn in self.trail.turns]

    @property
    def succeeded(self):
        """Counts the steps that have succeeded, by their names."""
        return collections.Counter(turn.step.name for turn in self.trail.turns if turn.has_succeeded)

    def take(self, step):
        turn = Turn(self.world, self.trail, step)
        if self.plant:
            self.plant.play(turn)
        else:
            turn.play()
        turn.after = observe(self.world, turn.before)

        findings = rules.judge(turn)
        self.trail.append(turn)
        self.findings += [(finding, len(self.trail.turns)) for finding in findings]


def walk_from_seed(servers, seed, plant=None):
    theme = theme_of(seed)
    with new_world(servers) as world:
        walk = Walk(world, plant)
        dice = Dice(seed, theme, walk.trail)
        length = dice.choice(LENGTHS)

        if theme.needs_grants:
            take_one_of(walk, dice, [KINDS["iam:PutUserPolicy (only Denies)"]])
        if theme.begins_with_a_value:
            dice.sites = theme.sites[:1]
            take_one_of(walk, dice, [KINDS["values:WriteValues (creation)"]])

        dice.sites = theme.sites
        while len(walk.trail.turns) < length:
            (subject,) = dice.choices(list(theme.shares), list(theme.shares.values()))
            # A suspended account can do nothing, so its suspension is short.
            resumes = world.suspended_accounts and dice.random() < 0.4
            kinds = [KINDS["operator account resume"]] if resumes else [kind for kind in KINDS.values() if kind.subject == subject]
            take_one_of(walk, dice, kinds)
        return walk


def take_one_of(walk, dice, kinds):
    """Tries the kinds until one makes sense now. So a subject keeps its share, even if few of its steps are possible."""
    while kinds:
        (kind,) = dice.choices(kinds, [kind.weight for kind in kinds])
        kinds.remove(kind)
        with contextlib.suppress(Inapplicable):
            step = Step(dice.choice(kind.actors), kind.name, choose_arguments(dice, kind))
            require(not is_repetition(walk.trail, step))
            walk.take(step)
            return


def is_repetition(trail, step):
    """True if the step, or a successful one like it, has changed nothing, and no value has changed since."""
    for turn in itertools.takewhile(lambda turn: turn.before == turn.after, reversed(trail.turns)):
        is_alike = turn.step.name == step.name and turn.step.arguments.get("place") == step.arguments.get("place")
        if turn.step == step or (is_alike and turn.has_succeeded):
            return True
    return False


def choose_arguments(dice, kind):
    dice.arguments = {}
    for name, choice in kind.choices.items():
        dice.arguments[name] = choice(dice) if callable(choice) else dice.choice(choice)
    return {name: argument for name, argument in dice.arguments.items() if argument}


def replay(servers, listed, plant=None):
    """Leaves out the steps that make no sense without others."""
    with new_world(servers) as world:
        walk = Walk(world, plant)
        for step in listed:
            with contextlib.suppress(Inapplicable):
                walk.take(step)
        return walk
