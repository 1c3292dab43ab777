"""Converts an Arrow table to NumPy arrays or a DataFrame."""

from __future__ import annotations

from datetime import timedelta
from typing import TYPE_CHECKING, Any

import numpy as np
import pyarrow as pa
from numpy.typing import NDArray
from psycopg import ProgrammingError

from . import _tensors

if TYPE_CHECKING:
    from pandas import DataFrame


def to_numpy(table: pa.Table) -> dict[str, NDArray[Any]]:
    """Return a writable array for each column, with a mask if it has nulls."""
    if len(set(table.column_names)) < table.num_columns:
        raise ProgrammingError(f"use AS to give distinct names to {table.column_names}")
    arrays = {}
    for name, column in zip(table.column_names, _columns(table), strict=True):
        values = np.require(_values(column), requirements="W")
        if column.null_count:
            mask = np.zeros(values.shape, bool)
            mask[column.is_null().to_numpy()] = True
            values = np.ma.MaskedArray(values, mask)
        arrays[name] = values
    return arrays


def to_pandas(table: pa.Table) -> DataFrame:
    """Return a DataFrame. Integers and booleans with nulls get pandas' nullable types."""
    import pandas as pd

    nullable = {
        pa.bool_(): pd.BooleanDtype(),
        pa.int16(): pd.Int16Dtype(),
        pa.int32(): pd.Int32Dtype(),
        pa.int64(): pd.Int64Dtype(),
    }
    series = [
        _cells(column)
        if column.type == pa.binary()
        else column.to_pandas(types_mapper=nullable.get if column.null_count else None)
        for column in _columns(table)
    ]
    return pd.DataFrame(dict(enumerate(series))).set_axis(table.column_names, axis=1)


def simplified(table: pa.Table) -> pa.Table:
    """Return a table with the types that the other results have."""
    return pa.table(_columns(table), table.column_names)


def _columns(table: pa.Table) -> list[pa.ChunkedArray]:
    return [_simplified(*pair) for pair in zip(table.schema, table.columns, strict=True)]


def _simplified(field: pa.Field, column: pa.ChunkedArray) -> pa.ChunkedArray:
    """Convert the types that NumPy lacks."""
    if field.metadata[b"varve.type"] == b"numeric":
        # The direct cast of a decimal does not always give the nearest double.
        return column.cast(pa.string()).cast(pa.float64())
    if field.type == pa.month_day_nano_interval():
        spans = column.to_pylist()
        if not any(span and span.months for span in spans):
            deltas = [span and timedelta(span.days, 0, span.nanoseconds // 1000) for span in spans]
            return pa.chunked_array([deltas], pa.duration("us"))
    return column


def _values(column: pa.ChunkedArray) -> NDArray[Any]:
    kind = column.type
    if pa.types.is_fixed_size_list(kind):
        elements = pa.chunked_array([chunk.values for chunk in column.chunks], kind.value_type)
        return np.asarray(elements.to_numpy()).reshape(-1, kind.list_size)
    if kind == pa.binary():
        cells = _cells(column)
        forms = {(c.shape, c.dtype) if isinstance(c, np.ndarray) else None for c in cells}
        return np.stack(list(cells)) if len(forms) == 1 and None not in forms else cells
    if column.null_count and (pa.types.is_integer(kind) or kind == pa.bool_()):
        column = column.fill_null(pa.scalar(0).cast(kind))
    return np.asarray(column.to_numpy())


def _cells(column: pa.ChunkedArray) -> NDArray[np.object_]:
    cells = np.empty(len(column), object)
    for row, value in enumerate(column):
        if value.is_valid:
            cells[row] = _tensors.decode(memoryview(value.as_buffer()))
    return cells
