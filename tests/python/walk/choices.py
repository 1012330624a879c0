"""The random arguments of steps. Most name something that exists, so that most steps succeed."""

import random
from collections.abc import Sequence
from typing import NamedTuple

from .step import require
from .world import DEFAULT, EVE, FOLDERS, KEYS, LEAVES, MOVING, TAGS, Place

#: The root of a name: what it begins with.
PARAMETER, SECRET = "/", ""

RARELY = [None] * 8 + [True]
SOMETIMES = [None, None, True]
OFTEN = [None, True, True]
#: Of a version: how many newer ones there are.
AGES = [None, 1, 1, 2]


class Palette(NamedTuple):
    """What the steps of one walk choose from. With few names they collide, and with few guards one is often the only one."""

    keys: Sequence[str | None] = (None, None, None, DEFAULT, "open")
    tags: Sequence[str | None] = (None,) * 8 + ("harmless", "deny")
    #: Whom a resource policy denies.
    denied_users: Sequence[str | None] = (None,) * 15 + (EVE,)
    #: The leaf that most steps use. One other leaf may join it.
    leaf: str = "db"
    folders: Sequence[str] = ("app/prod", "app/test")


def with_key(name, other):
    return Palette(keys=[name] * 6 + [None, DEFAULT, "open", other])


PALETTES = {
    "strict key": with_key("strict", "closed"),
    "scoped key": with_key("scoped", "strict"),
    "closed key": with_key("closed", "aliased"),
    "aliased key": with_key("aliased", MOVING),
    "moving alias": with_key(MOVING, "strict"),
    "tag": Palette(tags=["deny"] * 4 + [None, "harmless"]),
    "admission": Palette(tags=["admit"] * 3 + [None], leaf="gated"),
    "policy": Palette(keys=[None, "open", "open"], denied_users=[EVE] * 4 + [None, "nobody"]),
    "type": Palette(leaf="pin"),
    "name": Palette(folders=["app/private", "app/test"]),
    "several": Palette([None, DEFAULT, MOVING, *KEYS], [None, None, *TAGS], [None, None, EVE, "nobody"], "gated", FOLDERS),
}


class Dice(random.Random):
    """The choices of one walk."""

    def __init__(self, seed, theme, trail):
        super().__init__(seed)
        self.sites = theme.sites
        self.roots = self.choice(theme.roots)
        self.palette_name = self.choice([*PALETTES, *theme.palettes])
        self.palette = PALETTES[self.palette_name]
        self.folders = self.palette.folders[: theme.folder_count]
        self.leaves = [self.palette.leaf] * 2 + [self.choice([self.palette.leaf, self.palette.leaf, "db", "dsn"])]

        self.trail = trail
        #: Those that the next step has so far.
        self.arguments = {}

    @property
    def observation(self):
        return self.trail.observations[-1]

    def pick(self, places):
        """Prefers a value that Eve does not know, because only that can be opened, and the place of the previous step."""
        require(places)
        previous = self.trail.turns[-1].step.arguments.get("place") if self.trail.turns else None

        def weight(place):
            value = self.observation.values.get(place)
            is_secret = value is not None and bool(value.current_markers - self.trail.known)
            return (4 if is_secret else 1) * (3 if place == previous else 1)

        return self.choices(places, [weight(place) for place in places])[0]


def key_or_none(dice):
    return dice.choice(dice.palette.keys)


def rare_key_or_none(dice):
    return dice.choice([None] * 4 + [key_or_none(dice)])


def key(dice):
    return key_or_none(dice) or DEFAULT


def real_key(dice):
    return dice.choice([name for name in dice.palette.keys if name in KEYS])


def tag_or_none(dice):
    return dice.choice(dice.palette.tags)


def tag(dice):
    return dice.choice([name for name in dice.palette.tags if name])


def denied_user_or_none(dice):
    return dice.choice(dice.palette.denied_users)


def denied_user(dice):
    """Leaves the step out if the palette chooses no policy."""
    user = denied_user_or_none(dice)
    require(user)
    return user


def leaf(dice):
    return dice.choice(dice.leaves)


def any_leaf(dice):
    return dice.choice([*LEAVES, "dsn", "dsn"])


def folder(root=None, site=None):
    """Chooses a folder, which may be empty."""

    def choose(dice):
        require(root is None or root in dice.roots)
        # The first folder gets most values, so that a copy often has a new name.
        path = dice.choice([dice.folders[0]] * 3 + [*dice.folders])
        return Place(f"{site or dice.choice(dice.sites)}:{dice.choice(dice.roots) if root is None else root}{path}/")

    return choose


def name(root=None, site=None):
    """Chooses a name, which may be free."""
    return lambda dice: folder(root, site)(dice).child(leaf(dice))


def free_name(root=None, site=None):
    def choose(dice):
        candidates = [name(root, site)(dice) for _ in range(5)]
        return dice.pick([place for place in candidates if place not in dice.observation.values])

    return choose


def existing(root=None, site=None, where=lambda value: not value.is_deleted):
    """Chooses a value that fulfils a condition."""

    def choose(dice):
        values = [value for value in dice.observation.values.values() if value.place.site in ([site] if site else dice.sites)]
        return dice.pick([value.place for value in values if root in (None, "/" * value.place.is_parameter) and where(value)])

    return choose


def with_history(root, site=None):
    return existing(root, site, lambda value: len(value.versions) > 1 and not value.is_deleted)


def used_folder(root=None, site=None):
    return lambda dice: existing(root, site)(dice).folder


def destination(dice):
    """Chooses a place like the argument `source`, in another folder or site."""
    source = dice.arguments["source"]
    root, ending = "/" * source.is_parameter, source.leaf
    candidates = [Place(f"{site}:{root}{folder}/{ending}") for site in [source.site] * 2 + [*dice.sites] for folder in dice.folders]
    candidates = [place for place in candidates if place != source]
    require(candidates)
    return dice.choice(candidates)


def destination_at_same_site(dice):
    place = destination(dice).at(dice.arguments["source"].site)
    require(place != dice.arguments["source"])
    return place
