"""``executemany`` must have the same outcome with and without record batches."""

from collections.abc import Callable, Iterable, Iterator
from datetime import date, datetime, timedelta, timezone
from decimal import Decimal
from typing import Any
from unittest import mock
from uuid import UUID

import numpy as np
from support import DatabaseTest

import varve
from varve import _copy, _cursor

PAIR = "INSERT INTO t VALUES (%s, %s)"
NOON = datetime(2026, 1, 2, 12, 0, 0, 999_999)
ZONED = NOON.replace(tzinfo=timezone(timedelta(hours=-3)))

VALUES: dict[str, list[object]] = {
    "boolean": [True, "yes", 1],
    "smallint": [1, np.int64(2), 40_000, 2**70, 2.5, True, "7", "x"],
    "real": [0.1, 1e300, 1e-300, float("nan"), 2**53 + 1, np.float32(0.1)],
    "numeric(5, 2)": [Decimal("1.005"), Decimal("NaN"), 1000, 0.125],
    "varchar(3)": ["é", "long", "ab   ", "a\0", "\ud800", 1, b"a"],
    "uuid": [UUID(int=7)],
    "date": [date(1, 1, 1), NOON, "2026-01-02"],
    "timestamp(0)": [NOON, ZONED],
    "timestamptz": [ZONED, NOON, "2026-01-02 12:00"],
}


class ExecutemanyTest(DatabaseTest):
    def outcome(self, query: str, rows: Iterable[Any], threshold: int | None) -> tuple[Any, ...]:
        self.db.execute("DELETE FROM t")
        cursor = varve.Cursor(self.db)
        cursor.batch_rows_min = threshold
        try:
            cursor.executemany(query, rows)
            result: object = cursor.rowcount, cursor.description
        except Exception as error:
            result = type(error)
        status = self.db.info.transaction_status
        self.db.commit()
        return result, status, self.rows("SELECT t::text FROM t ORDER BY 1")

    def compare(self, query: str, rows: Callable[[], Iterable[Any]]) -> bool:
        """Return whether record batches were sent."""
        with (
            mock.patch.object(_copy, "write", wraps=_copy.write) as write,
            mock.patch.object(_cursor, "_CHUNK_ROWS", 2),
        ):
            expected = self.outcome(query, rows(), None)
            self.assertFalse(write.called)
            self.assertEqual(expected, self.outcome(query, rows(), 0))
            return write.called

    def test_values(self) -> None:
        self.db.execute("SET TIME ZONE 'Asia/Tokyo'")
        for kind, values in VALUES.items():
            self.db.execute(f"DROP TABLE IF EXISTS t; CREATE TABLE t (n int, v {kind})")
            for value in values:
                with self.subTest(kind=kind, value=ascii(value)):
                    rows = list(enumerate([values[0], None, value, None, values[0]]))
                    self.assertTrue(self.compare(PAIR, rows.copy))

    def test_rows_and_their_errors(self) -> None:
        def reused() -> Iterator[list[int]]:
            row = [0, 0]
            for row[0] in range(5):
                yield row
            raise KeyError

        self.db.execute('CREATE TABLE t (a int PRIMARY KEY, "B" int, c int DEFAULT 4)')
        for autocommit in True, False:
            self.db.autocommit = autocommit
            self.assertTrue(self.compare(PAIR, reused))
            self.assertFalse(self.compare(PAIR, list))
            for bad in (1, 2), (None, 1), (5,), (5, 6, 7), "56", {"a": 1}:
                self.assertTrue(self.compare(PAIR, [(1, 1), (2, 2), (3, "3"), bad].copy))
            named = [{"x": 1, "y": 2}, {"x": 3, "y": 4, "z": 5}, {"x": 6}]
            self.assertTrue(
                self.compare('insert into public.T("B", A) values(%(x)s,%(y)s);', named.copy)
            )

    def test_tables_that_can_tell_the_difference(self) -> None:
        self.db.execute("""
            CREATE FUNCTION bump() RETURNS trigger LANGUAGE plpgsql
            AS 'BEGIN UPDATE t SET b = b + 1; RETURN NULL; END'""")
        for table in (
            "(a int PRIMARY KEY, b int REFERENCES t)",
            "(a int GENERATED ALWAYS AS IDENTITY, b int)",
            "(a int, b int, c bool DEFAULT (statement_timestamp() IS NULL))",
            "(a int, b int); CREATE TRIGGER g AFTER INSERT ON t EXECUTE FUNCTION bump()",
            "(a int)",
        ):
            self.db.execute(f"DROP TABLE IF EXISTS t; CREATE TABLE t {table}")
            self.assertFalse(self.compare(PAIR, [(1, 2), (2, 1)].copy), table)

    def test_other_statements(self) -> None:
        self.db.execute("CREATE TABLE t (a int PRIMARY KEY, b int)")
        for query in (
            PAIR + " ON CONFLICT DO NOTHING",
            "INSERT INTO t VALUES (%s + %s)",
            "INSERT INTO u VALUES (%s, %s)",
        ):
            self.assertFalse(self.compare(query, [(1, 2), (1, 3)].copy))
