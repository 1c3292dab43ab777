"""Decides whether ``COPY`` has the same effect as a repeated ``INSERT``, and converts the rows."""

from __future__ import annotations

import re
from dataclasses import dataclass
from datetime import date, datetime
from decimal import Decimal
from operator import itemgetter
from typing import Any
from uuid import UUID

import numpy as np
import psycopg
import pyarrow as pa
from psycopg.adapt import AdaptersMap, PyFormat
from psycopg.rows import tuple_row

_NAME = r'(?:[a-z_]\w*|"[^"%]+")'
_PLACEHOLDER = r"%(?:\(\w+\))?s"
_INSERT = re.compile(
    rf"\s*insert\s+into\s+(?P<table>{_NAME}(?:\.{_NAME})?)\s*"
    rf"(?P<columns>\(\s*{_NAME}(?:\s*,\s*{_NAME})*\s*\))?\s*"
    rf"\bvalues\s*\((?P<values>\s*{_PLACEHOLDER}(?:\s*,\s*{_PLACEHOLDER})*)\s*\)\s*;?\s*",
    re.IGNORECASE | re.ASCII,
)

# Triggers, policies and references to the same table can tell one statement from many.
_COLUMNS = """
SELECT a.attname, format_type(a.atttypid, NULL), a.attidentity = 'a' OR a.attgenerated <> '',
       coalesce(pg_get_expr(d.adbin, d.adrelid), '')
FROM pg_catalog.pg_class c
JOIN pg_catalog.pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped
LEFT JOIN pg_catalog.pg_attrdef d ON d.adrelid = c.oid AND d.adnum = a.attnum
WHERE c.oid = to_regclass(%(t)s) AND a.attrelid = to_regclass(%(t)s)
  AND c.relkind = 'r' AND NOT c.relispartition AND NOT c.relrowsecurity
  AND NOT EXISTS (SELECT FROM pg_catalog.pg_trigger WHERE tgrelid = c.oid AND NOT tgisinternal)
  AND NOT EXISTS (SELECT FROM pg_catalog.pg_constraint WHERE conrelid = c.oid AND confrelid = c.oid)
ORDER BY a.attnum
"""

# Any other function in a default might read the table or the statement's time.
_UNKNOWN_CALL = re.compile(r'(?:\b(?!(?:nextval|now|gen_random_uuid)\()\w+|")\s*\(')

_INTEGERS: set[type] = {int, np.int16, np.int32, np.int64}
_FLOATS: set[type] = {int, float, np.float32, np.float64}

# The classes that a column takes besides str, and their Arrow type. All are immutable.
_TYPES: dict[str, tuple[set[type], pa.DataType]] = {
    "boolean": ({bool, np.bool_}, pa.bool_()),
    "smallint": (_INTEGERS, pa.int64()),
    "integer": (_INTEGERS, pa.int64()),
    "bigint": (_INTEGERS, pa.int64()),
    "real": (_FLOATS, pa.float64()),
    "double precision": (_FLOATS, pa.float64()),
    "numeric": ({int, Decimal}, pa.string()),
    "uuid": ({UUID}, pa.string()),
    "text": (set(), pa.string()),
    "character varying": (set(), pa.string()),
    "date": ({date}, pa.date32()),
    "timestamp without time zone": ({datetime}, pa.timestamp("us")),
    "timestamp with time zone": ({datetime}, pa.timestamp("us", "UTC")),
}


@dataclass(frozen=True)
class Insert:
    """An ``INSERT`` of one row of placeholders into a plain table."""

    target: str
    #: The name, SQL type and parameter of each column.
    columns: list[tuple[str, str, str | int]]
    adapters: AdaptersMap

    @staticmethod
    def plan(cursor: psycopg.Cursor[Any], query: str) -> Insert | None:
        """Return None for any other statement, and for one that would fail."""
        found = _INSERT.fullmatch(query)
        if not found:
            return None
        with psycopg.Cursor(cursor.connection, row_factory=tuple_row) as catalog:
            table = catalog.execute(_COLUMNS, {"t": found["table"]}, prepare=True).fetchall()
        types = {name: kind for name, kind, generated, _ in table if not generated}
        keys = re.findall(r"%(?:\((\w+)\))?s", found["values"])
        listed = re.findall(_NAME, found["columns"] or "", re.IGNORECASE)
        names = [name[1:-1] if name[0] == '"' else name.lower() for name in listed]
        names = names or [column[0] for column in table[: len(keys)]]
        if (
            len(names) != len(keys)
            or any(keys) != all(keys)
            or any(types.get(name) not in _TYPES for name in names)
            or any(
                _UNKNOWN_CALL.search(default) for name, *_, default in table if name not in names
            )
        ):
            return None
        quoted = ", ".join(psycopg.sql.Identifier(name).as_string(cursor) for name in names)
        return Insert(
            f"{found['table']} ({quoted})",
            [(name, types[name], keys[i] or i) for i, name in enumerate(names)],
            cursor.adapters,
        )

    def to_batch(self, rows: list[Any]) -> pa.RecordBatch | None:
        """Return None unless every value converts as it would as a parameter."""
        named = isinstance(self.columns[0][2], str)
        if not all(
            issubclass(kind, dict if named else (tuple, list)) for kind in set(map(type, rows))
        ):
            return None
        if not named and set(map(len, rows)) != {len(self.columns)}:
            return None
        try:
            arrays = [
                self._array(list(map(itemgetter(key), rows)), kind) for _, kind, key in self.columns
            ]
        except (pa.ArrowException, KeyError, OverflowError, TypeError, ValueError):
            return None
        return pa.record_batch(arrays, [name for name, _, _ in self.columns])

    def _array(self, values: list[Any], kind: str) -> pa.Array:
        allowed, arrow_type = _TYPES[kind]
        classes = set(map(type, values)) - {type(None)}
        if not (classes == {str} or classes <= allowed) or any(map(self._is_customized, classes)):
            raise TypeError(f"{kind} cannot take {classes}")
        if classes == {str}:
            if pa.types.is_temporal(arrow_type):
                raise ValueError("COPY reads a time as a file spells it")
            if "\0" in "".join(filter(None, values)):
                raise ValueError("text cannot contain a zero byte")
            return pa.array(values, pa.large_string())
        if arrow_type == pa.string():
            values = [None if value is None else str(value) for value in values]
        elif datetime in classes and {v.tzinfo is None for v in values if v} != {not arrow_type.tz}:
            raise ValueError("the conversion depends on the session's time zone")
        return pa.array(values, arrow_type)

    def _is_customized(self, cls: type) -> bool:
        return not self.adapters.get_dumper(cls, PyFormat.AUTO).__module__.startswith("psycopg")
