"""The steps, by subject. Importing a module registers its steps."""

from . import access, copies, folders, guards, imports, keys, operator, reads, replicas, rotations, stacks, values, writes  # noqa: F401
