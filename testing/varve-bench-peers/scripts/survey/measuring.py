"""Runs a script's cases, and compares the timings."""

import math
from dataclasses import dataclass

from clients import Client, Failure, Outcome
from suites import Script

# A cost that grows more than this for ten times the rows is flagged.
GROWTH_MAX = 15


@dataclass(frozen=True)
class Timing:
    """The seconds of the first run and of the best one, and the first one's answer or error."""

    first: float
    best: float
    answer: str
    failed: bool = False


def failure(error: Failure) -> Timing:
    return Timing(math.inf, math.inf, str(error), failed=True)


def measure(client: Client, script: Script, runs: int) -> dict[str, Timing]:
    try:
        client.run(script.setup)
    except Failure as error:
        return dict.fromkeys(script.cases, failure(error))
    timings = {}
    for name, steps in script.cases.items():
        outcomes: list[Outcome] = []
        try:
            for _ in range(runs):
                if steps.before:
                    client.run(steps.before)
                try:
                    outcomes.append(client.run(steps.run))
                finally:
                    if steps.after:
                        client.run(steps.after)
            best = min(outcome.seconds for outcome in outcomes)
            timings[name] = Timing(outcomes[0].seconds, best, outcomes[0].answer)
        except Failure as error:
            timings[name] = failure(error)
    return timings


@dataclass(frozen=True)
class Row:
    case: str
    interface: str
    peer: str
    small: Timing
    large: Timing
    peer_small: Timing | None
    peer_large: Timing | None

    def ratio(self) -> float | None:
        """Returns Varve's speed as a multiple of the peer's, in the best runs of the large size."""
        if self.peer_large is None or self.peer_large.failed:
            return None
        return self.peer_large.best / self.large.best

    def growth(self) -> float:
        return self.large.best / self.small.best

    def fault(self) -> str:
        """Describes an error, or an answer that differs from the peer's."""
        for own, other in ((self.small, self.peer_small), (self.large, self.peer_large)):
            if own.failed:
                return f"failed: {own.answer}"
            if other and other.failed:
                return f"{self.peer} failed: {other.answer}"
            if other and other.answer and own.answer != other.answer:
                return f"answered {own.answer}, and {self.peer} {other.answer}"
        return ""
