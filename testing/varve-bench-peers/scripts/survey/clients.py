"""The ways to run a text and time it."""

import csv
import http.client
import io
import json
import os
import subprocess
import time
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Protocol

import psycopg

SECONDS_MAX = 300


class Failure(Exception):
    """A product reported an error."""


@dataclass(frozen=True)
class Outcome:
    seconds: float
    answer: str


class Client(Protocol):
    def run(self, text: str) -> Outcome: ...


def answer(count: int, first: object) -> str:
    """Describes a result by its number of rows and its first value."""
    try:
        return f"{count} rows from {float(str(first)):.6g}"
    except ValueError:
        return f"{count} rows from {first}"


def answer_of(rows: Sequence[Sequence[object]]) -> str:
    return answer(len(rows), rows[0][0]) if rows else ""


@dataclass
class Psycopg:
    connection: psycopg.Connection[Any]

    def run(self, text: str) -> Outcome:
        start = time.perf_counter()
        try:
            cursor = self.connection.execute(text.encode(), prepare=False)
            rows = cursor.fetchall() if cursor.description else []
        except psycopg.Error as error:
            raise Failure(str(error)) from error
        return Outcome(time.perf_counter() - start, answer_of(rows))


@dataclass
class Workbench:
    connection: http.client.HTTPConnection

    def run(self, text: str) -> Outcome:
        start = time.perf_counter()
        page = self.post("/api/sql", sql=text)
        rows = page["rows"]
        while page["more"]:
            page = self.post("/api/sql/next")
            rows += page["rows"]
        return Outcome(time.perf_counter() - start, answer_of(rows))

    def post(self, path: str, **fields: str) -> Any:
        body = json.dumps({"session": "survey", **fields})
        self.connection.request("POST", path, body, {"Content-Type": "application/json"})
        page = json.load(self.connection.getresponse())
        if page["error"]:
            raise Failure(str(page["error"]))
        return page


@dataclass
class Java:
    """Talks to `SurveyWorker`, which takes the times itself."""

    worker: subprocess.Popen[str]

    def run(self, text: str) -> Outcome:
        assert self.worker.stdin and self.worker.stdout
        print(text.replace("\n", " "), file=self.worker.stdin, flush=True)
        status, *fields = self.worker.stdout.readline().rstrip("\n").split("\t")
        if status != "ok":
            raise Failure(" ".join(fields) or "the JVM has ended")
        nanos, count, first = fields
        return Outcome(int(nanos) / 1e9, answer(int(count), first) if int(count) else "")


def timed(command: Sequence[str | Path], **options: Any) -> tuple[float, str]:
    start = time.perf_counter()
    try:
        done = subprocess.run(
            command, capture_output=True, text=True, timeout=SECONDS_MAX, check=False, **options
        )
    except subprocess.TimeoutExpired as error:
        raise Failure(f"no result after {SECONDS_MAX} s") from error
    if done.returncode:
        raise Failure(done.stderr.strip())
    return time.perf_counter() - start, done.stdout


def start_up(command: Sequence[str | Path]) -> float:
    """Returns the time of a command that does next to nothing."""
    return min(timed(command)[0] for _ in range(3))


def without_start(seconds: float, start: float) -> float:
    """Subtracts a process's start. A difference under a tenth of that is noise."""
    return max(seconds - start, start / 10)


class CommandLine:
    """Starts a process for each text, which it takes as its last argument and answers in CSV."""

    def __init__(self, *command: str | Path) -> None:
        self.command = command
        self.start = start_up([*command, "SELECT 1"])

    def run(self, text: str) -> Outcome:
        seconds, output = timed([*self.command, text])
        rows = list(csv.reader(io.StringIO(output)))[1:]
        return Outcome(without_start(seconds, self.start), answer_of(rows))


@dataclass
class Shell:
    """Runs shell commands. Their output is the answer."""

    work: Path
    variables: dict[str, str]
    varve_start: float

    def run(self, text: str) -> Outcome:
        command = ["bash", "-euo", "pipefail", "-c", text]
        seconds, output = timed(command, cwd=self.work, env=os.environ | self.variables)
        start = self.varve_start * text.count('"$varve"')
        return Outcome(without_start(seconds, start), output.strip())
