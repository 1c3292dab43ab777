"""Looks up or creates the table of ``append``."""

import re
from typing import Any

import numpy as np
import psycopg
import pyarrow as pa
from psycopg import DataError, sql
from psycopg.rows import tuple_row

_COLUMNS = """
SELECT attname, format_type(atttypid, atttypmod) FROM pg_catalog.pg_attribute
WHERE attrelid = to_regclass(%s) AND attnum > 0 AND NOT attisdropped AND attgenerated = ''
ORDER BY attnum
"""

# By the start of the name of an Arrow type.
_DECLARATIONS = {
    "bool": "boolean",
    "u?int8|int16": "smallint",
    "uint16|int32": "integer",
    "uint32|int64": "bigint",
    "uint64|decimal": "numeric",
    "(half)?float": "real",
    "double": "double precision",
    "(large_)?string|null": "text",
    "(large_|fixed_size_)?binary": "bytea",
    "date": "date",
    "timestamp.*tz=": "timestamptz",
    "timestamp": "timestamp",
    "time": "time",
    "duration|month_day_nano": "interval",
    "extension<arrow.uuid": "uuid",
    "struct|extension<arrow.json": "jsonb",
}


def column_types(connection: psycopg.Connection[Any], table: str) -> dict[str, str]:
    """Return the SQL type of each column, or nothing if there is no such table."""
    with psycopg.Cursor(connection, row_factory=tuple_row) as catalog:
        return {row[0]: row[1] for row in catalog.execute(_COLUMNS, [table])}


def create(connection: psycopg.Connection[Any], table: str, sample: pa.RecordBatch) -> None:
    """Create a table for rows like these. A timestamp called ``ts`` makes it a time series."""
    types = {
        field.name: (field.metadata or {}).get(b"varve.json") and "jsonb" or _declaration(column)
        for field, column in zip(sample.schema, sample.columns, strict=True)
    }
    columns = ", ".join(
        f"{sql.Identifier(name).as_string(connection)} {types[name]}" for name in types
    )
    is_series = types.get("ts") in ("timestamp", "timestamptz") and not sample["ts"].null_count
    connection.execute(
        f"CREATE TABLE IF NOT EXISTS {table} ({columns}){' TIMESERIES(ts)' * is_series}"
    )


def is_list(kind: pa.DataType) -> bool:
    """Return whether the values of a type are lists."""
    return isinstance(kind, pa.ListType | pa.LargeListType | pa.FixedSizeListType)


def _declaration(column: pa.Array) -> str:
    kind = column.type
    if pa.types.is_dictionary(kind):
        return _declaration(column.dictionary)
    if is_list(kind):
        elements = column.flatten()
        if (
            pa.types.is_fixed_size_list(kind)
            and kind.value_type == pa.float32()
            and 0 < kind.list_size <= 16000
            and np.isfinite(elements.to_numpy(zero_copy_only=False)).all()
        ):
            return f"vector({kind.list_size})"
        return re.sub(r"vector.*", "real", _declaration(elements)).removesuffix("[]") + "[]"
    for pattern, declaration in _DECLARATIONS.items():
        if re.match(pattern, str(kind)):
            return declaration
    raise DataError(f"no column holds the Arrow type {kind}; convert it")
