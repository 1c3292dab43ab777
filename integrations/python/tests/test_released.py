"""Compares the package's interface with each release's. As a program, prints that interface."""

import inspect
import json
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import Any

import varve

RELEASES = Path(__file__).resolve().parents[3] / "testing/varve-compatibility/releases"


def parameters(function: Callable[..., Any]) -> list[str]:
    """Describes each parameter by its position if it has one, its name and its default."""
    return [
        (f"{position} " if each.kind <= each.VAR_POSITIONAL else "")
        + str(each.replace(annotation=each.empty))
        for position, each in enumerate(inspect.signature(function).parameters.values())
    ]


def interface() -> dict[str, list[str]]:
    """Describes each public name. What psycopg defines is described only by its name."""
    found: dict[str, list[str]] = {}
    for name in varve.__all__:
        value = getattr(varve, name)
        if isinstance(value, str | int):
            found[name] = [f"={value!r}"]
        elif not value.__module__.startswith("varve"):
            found[name] = []
        elif inspect.isclass(value):
            bases = (base for base in value.__mro__ if base.__module__ == "psycopg")
            found[name] = [f"base=psycopg.{base.__name__}" for base in bases][:1]
            for member, method in inspect.getmembers(value, inspect.isfunction):
                if not member.startswith("_") and method.__module__.startswith("varve"):
                    found[f"{name}.{member}"] = parameters(method)
        else:
            found[name] = parameters(value)
    return found


def is_compatible(released: list[str], now: list[str]) -> bool:
    """Allows new parameters that callers can leave out."""
    added = set(now) - set(released)
    return set(released) <= set(now) and all("=" in each or "*" in each for each in added)


class ReleasedTest(unittest.TestCase):
    def test_released_names_and_parameters_are_intact(self) -> None:
        files = sorted(RELEASES.glob("*/python.json"))
        self.assertTrue(files)
        now = interface()
        for file in files:
            for name, released in json.loads(file.read_text(encoding="utf-8")).items():
                with self.subTest(release=file.parent.name, name=name):
                    self.assertIn(name, now)
                    self.assertTrue(is_compatible(released, now[name]), (released, now[name]))

    def test_only_optional_parameters_can_be_added(self) -> None:
        released = parameters(lambda a, b=1: None)
        self.assertTrue(is_compatible(released, parameters(lambda a, b=1, c=2, **d: None)))
        self.assertFalse(is_compatible(released, parameters(lambda a, c=2, b=1: None)))
        self.assertFalse(is_compatible(released, parameters(lambda a, b=1, *, c: None)))
        self.assertFalse(is_compatible(released, parameters(lambda a, b=2: None)))


if __name__ == "__main__":
    print(json.dumps(interface(), indent=2))
