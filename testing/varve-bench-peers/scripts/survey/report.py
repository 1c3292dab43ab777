"""Writes the survey's results as Markdown."""

import math
import statistics
from collections import defaultdict

from measuring import GROWTH_MAX, Row, Timing


def markdown(rows: list[Row]) -> str:
    ordered = sorted(rows, key=lambda row: math.inf if row.ratio() is None else row.ratio())
    lines = [
        "| Case | Interface | Peer | × peer | First run | Small | Varve, ms | Peer, ms | Note |",
        "|---|---|---|--:|--:|--:|--:|--:|---|",
        *map(gap, ordered),
        "",
        "| Suite | Interface | Cases | Mean, × peer | First run | Below half | Worst |",
        "|---|---|--:|--:|--:|--:|--:|",
    ]
    groups = defaultdict(list)
    for row in rows:
        if row.ratio() and not row.fault():
            groups[row.case.partition(":")[0], row.interface].append(row)
    return "\n".join(lines + [summary(*key, group) for key, group in groups.items()])


def gap(row: Row) -> str:
    grows = f"grows {row.growth():.0f} times" if row.growth() > GROWTH_MAX else ""
    return line(
        row.case,
        row.interface,
        row.peer if row.peer_large else "",
        quotient(row.peer_large, row.large, "best"),
        quotient(row.peer_large, row.large, "first"),
        quotient(row.peer_small, row.small, "best"),
        f"{row.large.best * 1000:.0f}",
        f"{row.peer_large.best * 1000:.0f}" if row.peer_large else "",
        " ".join((row.fault() or grows).split())[:200].replace("|", "\\|"),
    )


def quotient(peer: Timing | None, own: Timing, run: str) -> str:
    return "" if peer is None or peer.failed else f"{getattr(peer, run) / getattr(own, run):.2f}"


def summary(suite: str, interface: str, rows: list[Row]) -> str:
    ratios = [row.ratio() or 0 for row in rows]
    firsts = [row.peer_large.first / row.large.first for row in rows if row.peer_large]
    return line(
        suite,
        interface,
        str(len(rows)),
        f"{statistics.geometric_mean(ratios):.2f}",
        f"{statistics.geometric_mean(firsts):.2f}",
        str(sum(ratio < 0.5 for ratio in ratios)),
        f"{min(ratios):.2f}",
    )


def line(*cells: str) -> str:
    return f"| {' | '.join(cells)} |"
