#!/usr/bin/env python3
"""Grows each kind of structure to 1, 10 and 100 times a size, and restarts the server each time.

Prints a Markdown table of what the restart and a first request cost. The arguments select
structures. Needs Linux, psql, redis-cli and the JDK's jcmd. Variables: MEMORY_MB, VARVE, TMPDIR.
"""

import os
import re
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import NamedTuple

VARVE = os.environ.get("VARVE", str(Path(__file__).resolve().parents[3] / "varve"))
ENVIRONMENT = os.environ | {
    "VARVE_OPTS": f"-Xmx{os.environ.get('MEMORY_MB', 128)}m",
    "VARVE_AOT": "off",
    "VARVE_SYNC_PASSWORD": "unused",
}
ROWS_PER_COMMIT = 1000


class Structure(NamedTuple):
    rows: int
    schema: str
    row: str
    request: str


def indexed(rows: int, column: str, index: str, value: str, search: str) -> Structure:
    schema = f"CREATE TABLE t (id bigint PRIMARY KEY, v {column}); {index}"
    return Structure(rows, schema, f"i, {value}", f"SELECT id FROM t {search}")


PLAIN = "CREATE TABLE t (id bigint PRIMARY KEY, v text)"
HASHES = "i, md5(i::text) || md5((-i)::text)"
STRUCTURES = {
    "columns": Structure(
        200_000,
        "CREATE TABLE t (id bigint, a float8, b float8) WITH (engine = columnar)",
        "i, random(), random()",
        "SELECT a FROM t WHERE id = 7",
    ),
    "series": Structure(
        200_000,
        "CREATE TABLE t (ts timestamptz, a float8, b float8) TIMESERIES(ts)"
        " WITH (max_size = '1TiB')",
        "to_timestamp(1e9::float8 + i), random(), random()",
        "SELECT a FROM t ORDER BY ts DESC LIMIT 1",
    ),
    "gin": indexed(
        15_000,
        "jsonb",
        "CREATE INDEX ON t USING gin (v)",
        "jsonb_build_object('k', md5(i::text), 'n', i % 100)",
        "WHERE v @> jsonb_build_object('k', md5('7'))",
    ),
    "spatial": indexed(
        20_000,
        "point",
        "CREATE SPATIAL INDEX ON t (v)",
        "point(random() * 1000, random() * 1000, random() * 10)",
        "ORDER BY v <-> point(500, 500, 5) LIMIT 10",
    ),
    "text": indexed(
        15_000,
        "text",
        "CREATE TEXT INDEX ON t (v)",
        "md5(i::text) || ' w' || i % 1000 || ' ' || md5((i / 10)::text)",
        "WHERE MATCH(v) AGAINST(md5('7')) LIMIT 10",
    ),
    "vector": indexed(
        2_000,
        "vector(64)",
        "CREATE VECTOR INDEX ON t (v)",
        f"ARRAY[{', '.join(f'sin(i % {p} + {n})' for p in (97, 101, 103, 107) for n in range(16))}]",
        f"ORDER BY v <-> '{[0.5] * 64}' LIMIT 10",
    ),
    "outbox": Structure(20_000, PLAIN, HASHES, "UPDATE t SET v = '' WHERE id = 7"),
    "slot": Structure(
        20_000,
        f"{PLAIN}; SELECT pg_create_logical_replication_slot('s', 'test_decoding')",
        HASHES,
        "SELECT count(*) FROM pg_logical_slot_peek_changes('s', NULL, 1)",
    ),
    "expiry": Structure(20_000, "", "", "TTL key:7"),
}


def run(*command: object, text: str = "") -> str:
    return subprocess.check_output(list(map(str, command)), input=text, text=True, env=ENVIRONMENT)


def reserve_port() -> socket.socket:
    reserved = socket.socket()
    reserved.bind(("127.0.0.1", 0))
    return reserved


def megabytes_read(process: int) -> float:
    """Includes the children that have ended."""
    return int(Path(f"/proc/{process}/io").read_text().split()[1]) / 1e6


class Server(NamedTuple):
    process: int
    redis_port: int
    sql_port: int

    def sql(self, text: str) -> None:
        url = f"postgresql://default@127.0.0.1:{self.sql_port}/varve"
        run("psql", "-Xq", "-v", "ON_ERROR_STOP=1", url, text=text)

    def redis(self, text: str) -> None:
        run("redis-cli", "-p", self.redis_port, "--pipe", text=text + "\n")

    def live_megabytes(self) -> float:
        run("jcmd", self.process, "GC.run")
        return int(re.findall(r"used (\d+)K", run("jcmd", self.process, "GC.heap_info"))[0]) / 1e3


@contextmanager
def serve(store: Path, options: list[str]) -> Iterator[Server]:
    with reserve_port() as first, reserve_port() as second:
        redis_port, sql_port = first.getsockname()[1], second.getsockname()[1]
    ports = f"--port {redis_port} --pg-port {sql_port} --http-port off".split()
    command = [VARVE, "-q", "-d", str(store), "serve", *ports, *options]
    with subprocess.Popen(command, env=ENVIRONMENT, stdout=sys.stderr) as process:
        try:
            while subprocess.call(f"pg_isready -qh 127.0.0.1 -p {sql_port} -U default".split()):
                if process.poll() is not None:
                    sys.exit("the server did not start")
                time.sleep(0.05)
            yield Server(process.pid, redis_port, sql_port)
        finally:
            process.terminate()


def grow(server: Server, structure: Structure, rows: range) -> None:
    if structure.schema:
        insert = f"INSERT INTO t SELECT {structure.row} FROM generate_series"
        starts = rows[::ROWS_PER_COMMIT]
        server.sql("\n".join(f"{insert}({i}, {i + ROWS_PER_COMMIT - 1}) i;" for i in starts))
    else:
        server.redis("\n".join(f"SET key:{i} {os.urandom(32).hex()} EX 86400" for i in rows))


def measure(name: str, work: Path, offline_port: int) -> None:
    structure, store, rows = STRUCTURES[name], work / "store", 0
    with serve(store, []) as server:
        server.sql(structure.schema)
    base = f"postgresql://device@127.0.0.1:{offline_port}/varve"
    options = f"--sync-to {base} --sync-as device --sync-table t".split() * (name == "outbox")
    for times in 1, 10, 100:
        added, rows = range(rows, structure.rows * times), structure.rows * times
        with serve(store, options) as server:
            began = time.monotonic()
            grow(server, structure, added)
            rate = len(added) / (time.monotonic() - began)
            warm = server.live_megabytes()
        disk = sum(file.stat().st_size for file in store.rglob("*")) / 1e6
        run(VARVE, "-q", "-d", store, "backup", work / "backups")
        began = time.monotonic()
        with serve(store, options) as server:
            (server.sql if structure.schema else server.redis)(structure.request)
            seconds = time.monotonic() - began
            heap, read = server.live_megabytes(), megabytes_read(server.process)
        before = megabytes_read(os.getpid())
        run(VARVE, "-q", "-d", store, "backup", work / "backups")
        backup = megabytes_read(os.getpid()) - before
        print(
            f"| {name} | {rows:,} | {rate:,.0f} | {disk:.0f} | {warm:.0f} | {seconds:.1f} |"
            f" {read:.0f} | {heap:.1f} | {backup:.0f} |",
            flush=True,
        )


print(
    "| Structure | Rows | Rows a second | Disk, MB | Heap after writing, MB | Restart, s |"
    " Read by it, MB | Heap after it, MB | Read by the next backup, MB |"
)
print("|---" + "|--:" * 8 + "|", flush=True)
for chosen in sys.argv[1:] or STRUCTURES:
    # Nothing listens on the reserved port, so the outbox only grows.
    with tempfile.TemporaryDirectory() as directory, reserve_port() as offline:
        measure(chosen, Path(directory), offline.getsockname()[1])
