"""Times features through Varve's interfaces beside other tools, and prints the gaps in order.

docs/benchmarks/survey.md describes the method, and cases/README.md the format of a suite.
"""

import argparse
import random
import re
import sys
import tempfile
from contextlib import ExitStack
from pathlib import Path

import report
from interfaces import INTERFACES
from measuring import Row, measure
from processes import Programs, install_caches, postgresql
from suites import Suite, read_suites


def options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="testing/bench survey", description=__doc__)
    parser.add_argument("--cases", default="", help="a regular expression for 'suite: case'")
    parser.add_argument("--interfaces", default="", help=f"one for {', '.join(INTERFACES)}")
    parser.add_argument("--rows", type=int, default=100_000, help="the large size")
    parser.add_argument("--runs", type=int, default=4, help="of each case at each size")
    parser.add_argument("--seed", type=int, default=random.randrange(1, 1_000_000))
    return parser.parse_args()


def survey(suite: Suite, name: str, programs: Programs, given: argparse.Namespace) -> list[Row]:
    """Measures a suite through one interface. Each size has a new process and a new database."""
    interface = INTERFACES[name]
    timings = {}
    for side, opener in (("varve", interface.varve), ("peer", interface.peer)):
        for size in (given.rows // 10, given.rows):
            print(f"{suite.name}, {name}, {side}, {size} rows", file=sys.stderr)
            script = suite.script(side, size, given.seed)
            with ExitStack() as stack:
                work = stack.enter_context(tempfile.TemporaryDirectory(dir=programs.work))
                client = opener(programs, Path(work), stack)
                timings[side, size == given.rows] = measure(client, script, given.runs)
    return [
        Row(
            f"{suite.name}: {case}",
            name,
            suite.peer_of(case),
            small=timings["varve", False][case],
            large=timings["varve", True][case],
            peer_small=timings["peer", False].get(case),
            peer_large=timings["peer", True].get(case),
        )
        for case in suite.cases
    ]


def main() -> int:
    given = options()
    install_caches()
    rows = []
    with tempfile.TemporaryDirectory() as work, postgresql(Path(work)) as port:
        programs = Programs(Path(work), port)
        for suite in read_suites(re.compile(given.cases)):
            for name, interface in INTERFACES.items():
                if interface.kind == suite.kind and re.search(given.interfaces, name):
                    rows += survey(suite, name, programs, given)
    if not rows:
        sys.exit("survey: no case matches --cases and --interfaces")
    print(f"Seed {given.seed}; {given.rows // 10} and {given.rows} rows; {given.runs} runs.\n")
    print(report.markdown(rows))
    return int(any(row.fault() for row in rows))


sys.exit(main())
