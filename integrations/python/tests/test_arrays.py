"""NumPy and pandas in both directions."""

import io
from collections.abc import Iterator
from typing import Any

import numpy as np
import pandas as pd
import pyarrow as pa
from numpy.testing import assert_array_equal
from support import DatabaseTest

import varve

RANDOM = np.random.default_rng(1)


class ArraysTest(DatabaseTest):
    def test_columns_keep_their_types_shapes_and_masks(self) -> None:
        self.db.execute(
            "CREATE TABLE t (id serial, ts timestamptz, n bigint, x real, v vector(4), image bytea)"
        )
        sent: dict[str, Any] = {
            "image": RANDOM.integers(0, 9999, (3, 6, 4), np.uint16)[:, ::2],
            "ts": np.arange(3).astype("datetime64[us]"),
            "n": np.ma.MaskedArray([2**62 + 1, 0, 3], [False, True, False]),
            "x": np.array([np.nan, np.inf, 1], np.float32),
            "v": np.ma.MaskedArray(RANDOM.random((3, 4), np.float32), [True] * 4 + [False] * 8),
        }
        self.db.append(("public", "t"), sent)
        read = self.db.numpy("SELECT * FROM t ORDER BY id")
        for name, column in sent.items():
            assert_array_equal(read[name], column, strict=True)
            assert_array_equal(np.ma.getmaskarray(read[name]), np.ma.getmaskarray(column))
            self.assertTrue(read[name].flags.writeable)
        self.assertEqual((0, 4), self.db.numpy("SELECT * FROM t WHERE false")["v"].shape)

    def test_structured_and_two_dimensional_arrays(self) -> None:
        self.db.execute('CREATE TABLE t (a int, "b %s"";" float8)')
        self.db.append("t", np.array([(0.5, 1)], [('b %s";', ">f4"), ("a", "u1")]))
        self.db.append("t", np.array([[2, 2.5], [3, 3.5]]))
        self.assertEqual([(1, 0.5), (2, 2.5), (3, 3.5)], self.rows("SELECT * FROM t"))

    def test_times_that_are_missing_coarse_or_without_a_unit(self) -> None:
        self.db.execute("CREATE TABLE t (ts timestamp)")
        self.db.append("t", pd.DataFrame({"ts": []}))
        self.db.append("t", pd.DataFrame({"ts": [np.nan]}))
        self.db.append("t", {"ts": np.array(["2026-01-02T03:04"], "datetime64")})
        with self.assertRaisesRegex(varve.ProgrammingError, "holds bigint"):
            self.db.append("t", {"ts": [1_800_000_000_000_000_000]})
        self.assertEqual([(None,), ("2026-01-02 03:04:00",)], self.rows("SELECT ts::text FROM t"))

    def test_a_data_frame_returns_unchanged(self) -> None:
        self.db.execute(
            "CREATE TABLE t (ts timestamptz, n bigint, x numeric, s text, d interval, image bytea)"
        )
        sent = pd.DataFrame(
            {
                "ts": pd.date_range("2026-01-01", periods=2, tz="UTC", unit="us"),
                "n": pd.array([2**62 + 1, None], "Int64"),
                "x": [np.nan, 0.1],
                "s": ["a", None],
                "d": np.array([5, "NaT"], "timedelta64[us]"),
                "image": [np.eye(2), None],
            }
        )
        self.db.append("t", sent.astype({"s": "category"}).set_index("ts"))
        pd.testing.assert_frame_equal(sent, self.db.pandas("SELECT * FROM t"))
        with self.assertRaisesRegex(varve.ProgrammingError, "index"):
            self.db.append("t", sent.set_index("ts").rename_axis(None))

    def test_arrays_are_parameters_and_values_of_rows(self) -> None:
        self.db.execute("CREATE TABLE t (v vector(3), image bytea, scan real[], file bytea)")
        vector, image, file = RANDOM.random(3, np.float32), RANDOM.random((2, 3)).T, io.BytesIO()
        np.save(file, image)
        self.db.execute(
            "INSERT INTO t VALUES (%s, %s, %s, %s)",
            (vector, image, np.array([1, np.inf]), file.getvalue()),
        )
        for binary in False, True:
            [row] = self.db.execute("SELECT * FROM t", binary=binary)
            assert_array_equal(row[0], vector, strict=True)
            assert_array_equal(row[1], image, strict=True)
            self.assertEqual(([1, np.inf], file.getvalue()), row[2:])
        found = self.db.arrow(
            "SELECT image, %s::text s FROM t WHERE v <-> %s = 0 AND image = %s",
            ("');\\", vector, image),
        )
        assert_array_equal(np.load(io.BytesIO(found["image"][0].as_py())), image)
        self.assertEqual(["');\\"], found["s"].to_pylist())
        self.db.execute("CREATE VECTOR INDEX nearest ON t (v)")
        self.assertIn(
            "nearest", str(self.rows("EXPLAIN SELECT 1 FROM t ORDER BY v <-> %s LIMIT 1", vector))
        )

    def test_a_failed_append_changes_nothing(self) -> None:
        def broken() -> Iterator[pa.RecordBatch]:
            yield pa.record_batch({"n": [1]})
            raise KeyError("the source failed")

        self.db.execute("CREATE TABLE t (n smallint, s text)")
        with self.assertRaisesRegex(varve.DataError, "line 32769, column n"):
            self.db.append("t", {"n": np.arange(300_000)})
        with self.assertRaisesRegex(KeyError, "the source failed"):
            self.db.append(
                "t", pa.RecordBatchReader.from_batches(pa.schema({"n": pa.int64()}), broken())
            )
        for data in {"n": [1], "s": []}, {"s": "abc"}, {"n": [1, "a"]}, {"m": [1]}, [(1, "a")]:
            with self.assertRaises((varve.DataError, varve.ProgrammingError)):
                self.db.append("t", data)
        self.assertEqual([], self.rows("SELECT * FROM t"))

    def test_a_stream_can_fail_late_or_be_left_early(self) -> None:
        with self.assertRaisesRegex(varve.DataError, "division by zero"):
            self.db.arrow("SELECT 1 / (200000 - g) FROM generate_series(1, 200000) g")
        with self.db.transaction():
            with self.db.batches("SELECT generate_series(1, 200000)") as batches:
                self.assertLess(len(next(batches)), 200_000)
            self.assertEqual([(1,)], self.rows("SELECT 1"))

    def test_arrays_may_exceed_the_memory_of_a_small_server(self) -> None:
        self.db.execute("CREATE TABLE t (ts timestamptz, x float8) TIMESERIES(ts)")
        x = RANDOM.random(1_500_000)
        self.db.append("t", {"ts": np.arange(len(x)).astype("datetime64[ms]"), "x": x})
        assert_array_equal(self.db.numpy("SELECT x FROM t ORDER BY ts")["x"], x)
