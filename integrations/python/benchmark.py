"""Compares the CPU time of this package and its server with that of sqlite3. Needs Linux."""

import argparse
import json
import os
import sqlite3
import statistics
import tempfile
import time
from collections.abc import Callable
from contextlib import closing
from pathlib import Path
from typing import Any

import numpy as np

import varve

COLUMNS = "ax real, ay real, az real, temp double precision"
TABLES = {"series": "TIMESERIES(ts)", "rows": ""}


class Work:
    """The same tasks for either database, each of which commits durably."""

    def __init__(self, rows: int, frames: int) -> None:
        random = np.random.default_rng(1)
        self.columns: dict[str, Any] = {
            "ts": np.datetime64("2026-01-01", "us") + np.arange(rows) * np.timedelta64(1, "ms"),
            **{name: random.standard_normal(rows, np.float32) for name in ("ax", "ay", "az")},
            "temp": random.normal(20, 1, rows),
        }
        # SQLite has no type for times, so it gets integers.
        self.numbers = {**self.columns, "ts": self.columns["ts"].astype(np.int64)}
        self.frames = random.integers(0, 256, (frames, 480, 640, 3), np.uint8)

    def of_varve(self, db: varve.Connection) -> dict[str, Callable[[], object]]:
        rows = list(tuples(self.columns))
        return {
            "append arrays": lambda: db.append("imu", self.columns),
            "read arrays": lambda: db.numpy("SELECT * FROM imu"),
            "executemany": lambda: db.cursor().executemany(
                "INSERT INTO many VALUES (%s, %s, %s, %s, %s)", rows
            ),
            "VGA frames": lambda: self.store_frames(db, "%s"),
        }

    def of_sqlite(self, db: sqlite3.Connection) -> dict[str, Callable[[], object]]:
        rows = list(tuples(self.numbers))
        dtype = [(name, column.dtype) for name, column in self.numbers.items()]
        return {
            "append arrays": lambda: db.executemany(
                "INSERT INTO imu VALUES (?, ?, ?, ?, ?)", tuples(self.numbers)
            ),
            "read arrays": lambda: np.fromiter(db.execute("SELECT * FROM imu"), dtype),
            "executemany": lambda: db.executemany("INSERT INTO many VALUES (?, ?, ?, ?, ?)", rows),
            "VGA frames": lambda: self.store_frames(db, "?"),
        }

    def store_frames(self, db: Any, mark: str) -> None:
        for number, frame in enumerate(self.frames):
            db.execute(f"INSERT INTO frames VALUES ({mark}, {mark})", (number, frame))
            db.commit()


def tuples(columns: dict[str, Any]) -> "zip[tuple[Any, ...]]":
    return zip(*(column.tolist() for column in columns.values()), strict=True)


def settled_seconds(pid: int | None) -> float:
    """Return a server's CPU time once its background work has ended."""
    before, now = -9, 0
    while pid and now - before > 1:
        time.sleep(0.5)
        fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
        before, now = now, int(fields[11]) + int(fields[12])
    return now / os.sysconf("SC_CLK_TCK")


def measure(
    db: Any, tasks: dict[str, Callable[[], object]], clause: str, rounds: int, pid: int | None
) -> dict[str, tuple[float, float]]:
    """Return the client's and the server's seconds in the median of the later half of rounds."""
    times: dict[str, list[tuple[float, float, float]]] = {name: [] for name in tasks}
    for _ in range(rounds):
        for table in ("imu", "many", "frames"):
            db.execute(f"DROP TABLE IF EXISTS {table}")
        for table in ("imu", "many"):
            db.execute(f"CREATE TABLE {table} (ts timestamp, {COLUMNS}) {clause}")
        db.execute("CREATE TABLE frames (id integer PRIMARY KEY, image blob)")
        db.commit()
        for name, task in tasks.items():
            server, client = settled_seconds(pid), time.process_time()
            task()
            db.commit()
            client, server = time.process_time() - client, settled_seconds(pid) - server
            times[name].append((client + server, client, server))
    return {name: statistics.median_high(each[rounds // 2 :])[1:] for name, each in times.items()}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rows", type=int, default=1_000_000)
    parser.add_argument("--frames", type=int, default=200)
    parser.add_argument("--rounds", type=int, default=6)
    parser.add_argument("--table", choices=TABLES, default="series")
    options = parser.parse_args()
    work = Work(options.rows, options.frames)
    with tempfile.TemporaryDirectory() as directory:
        with closing(sqlite3.connect(f"{directory}/sqlite")) as lite:
            lite.executescript("PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL")
            baseline = measure(lite, work.of_sqlite(lite), "", options.rounds, None)
        with varve.connect(f"{directory}/varve") as db:
            pid = json.loads(Path(directory, "varve/run/server.json").read_text())["pid"]
            ours = measure(db, work.of_varve(db), TABLES[options.table], options.rounds, pid)
    print(f"{'CPU seconds':14} {'client':>7} {'server':>7} {'sqlite3':>7} {'ratio':>6}")
    for name, (client, server) in ours.items():
        other = baseline[name][0]
        print(
            f"{name:14} {client:7.2f} {server:7.2f} {other:7.2f} {(client + server) / other:6.2f}"
        )


if __name__ == "__main__":
    main()
