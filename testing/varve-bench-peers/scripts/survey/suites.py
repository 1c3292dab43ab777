"""Reads the suites in `cases`."""

import re
import tomllib
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

# Spreads `i` over 0 to n - 1, in the same way in every product.
MIX = """CREATE FUNCTION mix(i bigint, n bigint) RETURNS int LANGUAGE sql IMMUTABLE
  AS 'SELECT ((i * 48271 + {{seed}}) % 2147483647 * 16807 % 2147483647 % n)::int';"""


@dataclass(frozen=True)
class Steps:
    """One run of a case. Only `run` is timed."""

    before: str
    run: str
    after: str


@dataclass(frozen=True)
class Script:
    """A suite for one product and one size."""

    setup: str
    cases: dict[str, Steps]


@dataclass(frozen=True)
class Suite:
    name: str
    kind: str
    file: dict[str, Any]
    cases: dict[str, dict[str, Any]]

    def peer_of(self, case: str) -> str:
        return str(self.cases[case].get("against", self.file.get("against", "PostgreSQL")))

    def script(self, side: str, rows: int, seed: int) -> Script:
        """Returns the texts for "varve" or "peer". The peer lacks the cases that it cannot run."""
        words = {"rows": rows, "seed": seed, **self.file.get("words", {}).get(side, {})}

        def fill(text: str) -> str:
            return re.sub(r"\{\{(\w+)}}", lambda name: fill(str(words[name[1]])), text)

        cases = {}
        for name, case in self.cases.items():
            own = case if side == "varve" else case.get("peer", case)
            if own:
                steps = {"run": own} if isinstance(own, str) else own
                cases[name] = Steps(*(fill(steps.get(k, "")) for k in ("before", "run", "after")))
        return Script(fill(("" if self.kind == "shell" else MIX) + self.file["setup"]), cases)


def read_suites(wanted: re.Pattern[str]) -> Iterator[Suite]:
    for path in sorted((Path(__file__).parent / "cases").glob("*.toml")):
        file = tomllib.loads(path.read_text())
        cases = {
            name: {"run": case} if isinstance(case, str) else case
            for name, case in file["cases"].items()
            if wanted.search(f"{path.stem}: {name}")
        }
        if cases:
            yield Suite(path.stem, file.get("kind", "sql"), file, cases)
