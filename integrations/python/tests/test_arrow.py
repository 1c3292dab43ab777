"""Checks the server's Arrow format against pyarrow."""

import random
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal
from typing import Any

import numpy as np
import pyarrow as pa
from support import DatabaseTest

import varve

NOON = datetime(1969, 2, 3, 12, 0, 1)

# A SQL type, its Arrow type in both directions, and a value.
BOTH_WAYS: list[tuple[str, pa.DataType, Any]] = [
    ("boolean", pa.bool_(), True),
    ("smallint", pa.int16(), -7),
    ("integer", pa.int32(), -(2**31)),
    ("bigint", pa.int64(), 2**63 - 1),
    ("real", pa.float32(), 1.5),
    ("double precision", pa.float64(), 0.1),
    ("numeric(30, 2)", pa.decimal128(30, 2), Decimal("-123456789012345678901234.50")),
    ("numeric", pa.string(), "1.250"),
    ("text", pa.string(), "é😀"),
    ("bytea", pa.binary(), b"\0\xff"),
    ("date", pa.date32(), date(1960, 1, 2)),
    ("time", pa.time64("us"), time(1, 2, 3, 4)),
    ("timestamp", pa.timestamp("us"), NOON),
    ("timestamptz", pa.timestamp("us", "UTC"), NOON.replace(tzinfo=timezone.utc)),
    ("interval", pa.month_day_nano_interval(), (1, -2, 3000)),
    ("vector(2)", pa.list_(pa.float32(), 2), [1, 2]),
    ("vector", pa.list_(pa.float32()), [1, 2, 3]),
    ("point", pa.list_(pa.float64(), 3), [1, 2, 3]),
    ("halfvec(2)", pa.list_(pa.float32(), 2), [1, 2]),
    ("text[]", pa.list_(pa.string()), ["a", None]),
    ("boolean[]", pa.list_(pa.bool_()), [False, None, True]),
    ("char(3)", pa.string(), "a  "),
    ("jsonb", pa.string(), '{"a": 1}'),
]

# A SQL type, an Arrow type, a value, and the text of the stored value.
INPUTS: list[tuple[str, pa.DataType, Any, str | None]] = [
    ("int", pa.null(), None, None),
    ("int", pa.int8(), -1, "-1"),
    ("int", pa.uint8(), 255, "255"),
    ("int", pa.uint16(), 65535, "65535"),
    ("bigint", pa.uint32(), 2**32 - 1, "4294967295"),
    ("numeric", pa.uint64(), 2**64 - 1, "18446744073709551615"),
    ("real", pa.int64(), 3, "3"),
    ("real", pa.float16(), np.float16(0.5), "0.5"),
    ("numeric(5, 1)", pa.decimal256(50, 2), Decimal("-1.26"), "-1.3"),
    ("text", pa.large_string(), "a", "a"),
    ("text", pa.string_view(), "short", "short"),
    ("text", pa.string_view(), "more than twelve", "more than twelve"),
    ("text", pa.dictionary(pa.int8(), pa.string()), "a", "a"),
    ("int", pa.dictionary(pa.int32(), pa.int64()), 9, "9"),
    ("bytea", pa.list_(pa.uint8()), [1, 255], "\\x01ff"),
    ("uuid", pa.binary(16), bytes(range(16)), "00010203-0405-0607-0809-0a0b0c0d0e0f"),
    ("date", pa.date64(), date(1960, 1, 2), "1960-01-02"),
    ("time", pa.time32("s"), 61, "00:01:01"),
    ("timestamptz", pa.timestamp("s"), NOON, "1969-02-03 12:00:01+09"),
    ("timestamptz(0)", pa.timestamp("ms"), NOON, "1969-02-03 12:00:01+09"),
    ("timestamp", pa.timestamp("ns", "CET"), -1, "1970-01-01 09:00:00"),
    ("bigint", pa.timestamp("ms"), 2, "2000000"),
    ("interval", pa.duration("ms"), timedelta(seconds=1.5), "00:00:01.5"),
    ("vector(2)", pa.large_list(pa.int32()), [1, 2], "[1,2]"),
    ("point", pa.list_(pa.int32()), [1, 2], "(1,2)"),
    ("int[]", pa.list_(pa.list_(pa.int8())), [[1, 2], [3, None]], "{{1,2},{3,NULL}}"),
    ("int[]", pa.list_(pa.null()), [], "{}"),
    ("jsonb", pa.struct({"a": pa.list_(pa.int8())}), {"a": [1]}, '{"a": [1]}'),
]


def encoded(*batches: pa.RecordBatch, file: bool = False, **options: object) -> bytes:
    sink = pa.BufferOutputStream()
    create = pa.ipc.new_file if file else pa.ipc.new_stream
    with create(sink, batches[0].schema, options=pa.ipc.IpcWriteOptions(**options)) as writer:
        for batch in batches:
            writer.write_batch(batch)
    return bytes(sink.getvalue())


class ArrowTest(DatabaseTest):
    def create(self, types: list[str], clause: str = "") -> None:
        columns = ", ".join(f"c{i} {kind}" for i, kind in enumerate(types))
        self.db.execute(f"DROP TABLE IF EXISTS t; CREATE TABLE t ({columns}) {clause}")

    def load(self, data: bytes, options: str = "") -> None:
        with self.db.cursor().copy(f"COPY t FROM STDIN (FORMAT arrow{options})") as copy:
            copy.write(data)

    def inputs(self) -> pa.RecordBatch:
        self.create([case[0] for case in INPUTS])
        return pa.record_batch(
            {f"c{i}": pa.array([None, value], kind) for i, (_, kind, value, _) in enumerate(INPUTS)}
        )

    def test_every_type_returns_as_it_was_sent(self) -> None:
        for cases, clause in (BOTH_WAYS, ""), (BOTH_WAYS[:18], "WITH (engine = columnar)"):
            self.create([case[0] for case in cases], clause)
            sent = pa.table(
                {
                    f"c{i}": pa.array([v, None, v] * 900, kind)
                    for i, (_, kind, v) in enumerate(cases)
                }
            )
            self.assertEqual(sent.slice(0, 0), self.db.arrow("SELECT * FROM t"))
            self.assertEqual(2700, self.db.append("t", sent))
            read = self.db.arrow("SELECT * FROM t;")
            read.validate(full=True)
            self.assertEqual(sent, read)

    def test_other_types_are_converted_from_a_stream_or_a_file(self) -> None:
        self.db.execute("SET TIME ZONE 'Asia/Tokyo'")
        batch = self.inputs()
        with self.assertRaisesRegex(varve.DataError, "does not fit"):
            self.load(encoded(batch))
        with self.assertRaisesRegex(varve.DataError, "does not fit"):
            self.db.append("t", batch)
        self.load(encoded(batch), ", ROUND true")
        self.load(encoded(batch, file=True), ", ROUND true")
        self.db.append("t", batch, round=True)
        texts = ", ".join(f"{name}::text" for name in batch.schema.names)
        expected = [(None,) * len(INPUTS), tuple(case[3] for case in INPUTS)]
        self.assertEqual(expected * 3, self.rows(f"SELECT {texts} FROM t"))

    def test_dictionaries_grow_and_are_replaced(self) -> None:
        self.create(["text"])
        parts = [
            pa.record_batch({"c0": pa.array(list(s)).dictionary_encode()})
            for s in ("aa", "ab", "cb")
        ]
        self.load(encoded(*parts, emit_dictionary_deltas=True))
        self.assertEqual("aaabcb", "".join(self.db.numpy("SELECT c0 FROM t")["c0"]))

    def test_unsupported_data_is_named(self) -> None:
        self.create(["jsonb"])
        with self.assertRaisesRegex(varve.NotSupportedError, "compressed"):
            self.load(encoded(pa.record_batch({"c0": [1]}), compression="lz4"))
        with self.assertRaisesRegex(varve.NotSupportedError, "Map"):
            self.db.append("t", {"c0": pa.array([[(1, 2)]], pa.map_(pa.int8(), pa.int8()))})

    def test_corrupt_data_is_never_an_internal_error(self) -> None:
        valid = encoded(self.inputs())
        chance = random.Random(1)
        rejected = 0
        for _ in range(500):
            data = bytearray(valid)
            for _ in range(2):
                data[chance.randrange(len(data))] = chance.choice([0, 1, 2, 12, 13, 127, 128, 255])
            try:
                with self.db.transaction(force_rollback=True):
                    self.load(bytes(data), ", ROUND true")
            except varve.Error as error:
                self.assertRegex(str(error.sqlstate), "^(22|0A|42|53|54)", error)
                rejected += 1
        self.assertGreater(rejected, 200)
