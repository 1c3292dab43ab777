"""Uses psycopg 3 against the server that the first argument names."""
import datetime as dt
import decimal
import sys
import threading
import uuid

import psycopg
from psycopg.types.json import Jsonb

ROW = (
    1, True, 2**40, 1.5, decimal.Decimal("-10000.0500"), "\u00fc\t'\\", b"\x00\xff", dt.date(2026, 3, 1),
    dt.time(1, 2, 3, 4), dt.datetime(1970, 1, 1, 0, 0, 1), dt.datetime(2026, 3, 1, tzinfo=dt.timezone.utc),
    dt.timedelta(days=-2, seconds=5, microseconds=7), uuid.UUID(int=7), None,
)
TYPES = "int4 bool int8 float8 numeric text bytea date time timestamp timestamptz interval uuid text".split()


def fails(error, action):
    try:
        action()
    except error:
        return
    raise AssertionError(f"expected {error}")


with psycopg.connect(sys.argv[1]) as db:
    db.execute("CREATE TABLE t (" + ", ".join(f"c{i} {name}" for i, name in enumerate(TYPES)) + ")")
    for placeholder in ("%s", "%t", "%b"):
        db.execute("INSERT INTO t VALUES (" + ", ".join([placeholder] * len(ROW)) + ")", ROW)
    for options in ("", "(FORMAT binary)"):
        with db.cursor().copy(f"COPY t FROM STDIN {options}") as copy:
            copy.set_types(TYPES)
            copy.write_row(ROW)
        with db.cursor().copy(f"COPY (SELECT * FROM t LIMIT 1) TO STDOUT {options}") as copy:
            copy.set_types(TYPES)
            assert list(copy.rows()) == [ROW]
    for binary in (False, True):
        rows = db.execute("SELECT * FROM t", binary=binary).fetchall()
        assert rows == [ROW] * 5, rows
    assert db.execute("SELECT %s -> 'a'", [Jsonb({"a": [1]})]).fetchone() == ([1],)

    db.execute("CREATE TABLE k (id INT PRIMARY KEY, v VECTOR(2))")
    db.cursor().executemany("INSERT INTO k VALUES (%s, %s)", [(i, f"[{i}, 0]") for i in range(500)])
    db.commit()
    for i in range(10):  # psycopg prepares the statement after five runs.
        assert db.execute("SELECT id FROM k ORDER BY v <-> %s LIMIT %s", (f"[{i}, 1]", 1)).fetchone() == (i,)
    db.rollback()

    def duplicate():
        with db.transaction():
            db.execute("INSERT INTO k (id) VALUES (500)")
            db.execute("INSERT INTO k (id) VALUES (1)")

    with db.transaction():
        db.execute("DELETE FROM k WHERE id = 0")
        fails(psycopg.errors.UniqueViolation, duplicate)
    db.autocommit = True
    assert db.execute("SELECT count(*) FROM k").fetchone() == (499,)

    finished = threading.Event()

    def cancel():
        while not finished.wait(0.05):
            db.cancel()

    canceller = threading.Thread(target=cancel)
    canceller.start()
    try:
        fails(psycopg.errors.QueryCanceled, lambda: db.execute("SELECT count(*) FROM generate_series(1, 1000000000000)"))
    finally:
        finished.set()
        canceller.join()
    assert db.execute("SELECT 1").fetchone() == (1,)
print("ok")
