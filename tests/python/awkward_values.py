"""Generates values that editors and importers tend to change: line ends, blanks, escapes, numbers and special names."""

import json
import random

from seeds import SEED

PIECES = [
    "\n", "\r", "\r\n", "\n\n", " ", "  ", "\t", "\xa0", "\ufeff", "\u2028", "\x85", "\x1b", "\x7f", "\u240d", "\ufffd",
    '"', "'", "''", "\\", "\\n", "\\u0041", "#", " #", "=", ":", ": ", ",", "$HOME", "%41", "+", "&amp;", "<b>", "/", "}", "[",
    "é", "e\u0301", "😀", "😁", "null", "007", "word", "-----BEGIN KEY-----",
]
NUMBERS = ["12345678901234567890", "9007199254740993", "1.10", "1.0", "1e3", "1E+400", "-0", "0.1000000000000000055511", "5432"]
KEYS = ["__proto__", "10", "2", "", " padded ", "two\nlines", "a\rb", "é", 'quo"te', "token_url", "$serde_json::private::RawValue"]


def generator(*names):
    """Returns random numbers that depend only on the seed and the names."""
    print(f"LOCKSTEP_TEST_SEED={SEED}")
    return random.Random(f"{SEED} {names}")


def text(rng, without=""):
    pieces = [piece for piece in PIECES if not set(piece) & set(without)]
    return "".join(rng.choices(pieces, k=rng.randint(1, 8)))


def blank(rng):
    return rng.choice(["", "", " ", "\n  ", "\r\n\t"])


def string(rng, content):
    """Writes a JSON string with a random choice of escapes."""
    def written(character):
        units = character.encode("utf-16-be").hex()
        escaped = "".join(f"\\u{units[at:at + 4].upper()}" for at in range(0, len(units), 4))
        plain = "\\/" if character == "/" else json.dumps(character, ensure_ascii=False)[1:-1]
        return rng.choice([plain, plain, escaped])

    return '"' + "".join(map(written, content)) + '"'


def value(rng, depth=0):
    """Writes a JSON value."""
    kind = rng.choice(["string", "string", "number", "other"] + (["object", "array"] if depth < 2 else []))
    if kind == "object":
        return json_object(rng, members(rng, depth + 1))
    if kind == "array":
        return "[" + ",".join(blank(rng) + value(rng, depth + 1) for _ in range(rng.randint(0, 3))) + "]"
    if kind == "string":
        return string(rng, text(rng))
    return rng.choice(NUMBERS if kind == "number" else ["true", "null", '""', '"\\ud800"'])


def members(rng, depth=0):
    """Returns written names and values. A name can be there twice."""
    return [(string(rng, key), value(rng, depth)) for key in rng.choices(KEYS, k=rng.randint(0, 4))]


def json_object(rng, written):
    parts = [f"{blank(rng)}{name}{blank(rng)}:{blank(rng)}{content}{blank(rng)}" for name, content in written]
    return "{" + ",".join(parts) + "}"


def around(rng, name):
    """Returns the text of a JSON object before and after the value of one member."""
    written = members(rng)
    written.insert(rng.randint(0, len(written)), (json.dumps(name), "\0"))
    return (blank(rng) + json_object(rng, written) + blank(rng)).split("\0")
