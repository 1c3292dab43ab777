"""``append`` creates a missing table, and stores each value exactly or raises."""

import uuid
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal
from typing import Any

import numpy as np
import pandas as pd
import polars as pl
from support import STORE, DatabaseTest

import varve

NANOS = 1_700_000_000_000_000_001
MORNING = datetime(2026, 5, 4, 9, 15)

EXACT: list[tuple[str, Any, str]] = [
    ("text", np.array(["ü".encode()]), "ü"),
    ("varchar(3)", [b"ab"], "ab"),
    ("timestamp", np.array(["2026-05-04T09:15:00.250"], "M8[50ms]"), "2026-05-04 09:15:00.25"),
    ("timestamp", [np.datetime64("2026-05-04T09:15", ("m", 5))], "2026-05-04 09:15:00"),
    ("interval", np.array([3], "m8[10s]"), "00:00:30"),
    ("timestamp", [MORNING.date(), MORNING], "2026-05-04 09:15:00"),
    ("bigint", [None, pd.Timestamp(NANOS, tz="UTC")], str(NANOS)),
    ("text", pd.Series(pd.period_range("2026Q2", periods=1, freq="Q")), "2026Q2"),
    ("text", pd.Series(pd.cut([1], [0, 2])), "(0, 2]"),
    ("jsonb", [[{"x": 1}, {"y": [np.int64(2)]}]], '[{"x": 1}, {"y": [2]}]'),
    ("jsonb", np.ones((1, 2, 1), int), "[[1], [1]]"),
    ("int[]", [np.eye(2, dtype=int)], "{{1,0},{0,1}}"),
    ("timetz", [time(9, tzinfo=timezone(timedelta(hours=2)))], "09:00:00+02"),
    ("int", [2.0], "2"),
    ("numeric(4, 2)", [Decimal("1.250")], "1.25"),
]

ROUNDED: list[tuple[str, Any]] = [
    ("int", [2.5]),
    ("int[]", [[2.5]]),
    ("numeric(4, 1)", [Decimal("1.25")]),
    ("double precision", [2**53 + 1]),
    ("timestamp", np.array([NANOS], "M8[ns]")),
    ("timestamp(0)", [MORNING.replace(microsecond=1)]),
    ("date", [MORNING]),
    ("interval", [pd.Timedelta(1)]),
]

REJECTED: list[tuple[str, Any]] = [
    ("text", [b"\xff"]),
    ("text", [np.eye(2)]),
    ("timestamptz", [MORNING, MORNING.astimezone()]),
    ("timestamp", [MORNING, 5]),
    ("double precision", [0.5, True]),
]


class AppendTest(DatabaseTest):
    def create(self, kind: str) -> None:
        self.db.execute(f"DROP TABLE IF EXISTS t; CREATE TABLE t (v {kind})")

    def test_values_arrive_as_they_are(self) -> None:
        for kind, values, stored in EXACT:
            with self.subTest(kind=kind, stored=stored):
                self.create(kind)
                self.db.append("t", {"v": values})
                self.assertEqual([(stored,)], self.rows("SELECT max(v::text) FROM t"))

    def test_a_value_that_would_change_raises(self) -> None:
        for number, (kind, values) in enumerate(ROUNDED + REJECTED):
            with self.subTest(kind=kind, values=values):
                self.create(kind)
                self.assertRaises(varve.DataError, self.db.append, "t", {"v": values})
                self.assertEqual([], self.rows("SELECT * FROM t"))
                if number < len(ROUNDED):
                    self.assertEqual(1, self.db.append("t", {"v": values}, round=True))

    def test_a_missing_table_is_created_with_its_rows_or_not_at_all(self) -> None:
        self.assertRaises(varve.DataError, self.db.append, "t", {"ts": [pd.Timestamp(NANOS)]})
        columns: dict[str, tuple[Any, str]] = {
            "ts": ([MORNING.astimezone()], "timestamp with time zone"),
            'a "%s': (np.array([2**64 - 1], np.uint64), "numeric"),
            "gap": (pd.Series([np.nan]), "double precision"),
            "day": ([date(2026, 1, 2)], "date"),
            "id": ([uuid.uuid4()], "uuid"),
            "doc": ([{"k": 1}], "jsonb"),
            "emb": (np.ones((1, 3), np.float32), "vector(3)"),
            "scan": (np.full((1, 3), np.inf, np.float32), "real[]"),
            "wide": (np.ones((1, 3)), "double precision[]"),
            "image": (np.ones((1, 2, 2), np.uint8), "bytea"),
        }
        for _ in range(2):
            self.db.append("t", {name: values for name, (values, _) in columns.items()})
        self.assertEqual(
            [(kind,) for _, kind in columns.values()],
            self.rows(
                "SELECT format_type(atttypid, atttypmod) FROM pg_attribute "
                "WHERE attrelid = 't'::regclass ORDER BY attnum"
            ),
        )
        self.assertIn("TIMESERIES(ts)", str(self.rows("SHOW CREATE TABLE t")))

    def test_polars_frames_return_unchanged(self) -> None:
        sent = pl.DataFrame(
            {"at": [MORNING, None], "n": [1, None], "s": ["a", "b"], "tags": [["x"], []]}
        )
        self.db.append("t", sent.cast({"s": pl.Categorical}))
        self.assertTrue(sent.equals(self.db.polars("SELECT * FROM t ORDER BY s")))
        self.assertEqual([1, None], pl.read_database("SELECT n FROM t", self.db)["n"].to_list())
        sent.drop("tags").write_database("u", f"varve:///{STORE}")
        self.assertEqual([(2,)], self.rows("SELECT count(*) FROM u"))

    def test_pandas_writes_and_reads_through_a_url(self) -> None:
        sent = pd.DataFrame({"at": [MORNING], "n": [2**60 + 1], "x": [0.1], "s": ["a"]})
        for _ in range(2):
            sent.to_sql("t", self.db.url, index=False, if_exists="replace")
        pd.testing.assert_frame_equal(sent, pd.read_sql("SELECT * FROM t", self.db.url))
        self.assertEqual(1, len(pd.read_sql_table("t", self.db.url)))
