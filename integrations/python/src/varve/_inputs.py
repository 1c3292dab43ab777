"""Converts the argument of ``append`` to record batches."""

import json
import sys
from collections.abc import Mapping
from typing import Any

import numpy as np
import pyarrow as pa
from numpy.typing import NDArray
from psycopg import DataError, ProgrammingError

from . import _tensors

# A slice of a view keeps all the bytes of its array, so it could not be sent in parts.
_WITHOUT_VIEWS = {"string_view": pa.large_string(), "binary_view": pa.large_binary()}


def to_batches(data: Any) -> tuple[pa.RecordBatchReader, bool]:
    """Return the batches, and whether their fields name the table's columns."""
    pandas = sys.modules.get("pandas")
    if pandas and isinstance(data, pandas.DataFrame):
        if any(name is not None for name in data.index.names):
            data = data.reset_index()
        elif data.index.dtype.kind not in "iu" and len(data):
            raise ProgrammingError("name the DataFrame's index after its column, or drop it")
        return _table(list(data.items())), not isinstance(data.columns, pandas.RangeIndex)
    if isinstance(data, Mapping):
        return _table(list(data.items())), True
    if isinstance(data, np.ndarray) and data.dtype.names:
        return _table([(name, data[name]) for name in data.dtype.names]), True
    if isinstance(data, np.ndarray) and data.ndim == 2:
        return _table(list(enumerate(data.T))), False
    if hasattr(data, "__arrow_c_stream__"):
        return _stream(data), True
    raise ProgrammingError(
        f"cannot append this {type(data).__name__}; pass a dict of columns, a structured or "
        "two-dimensional NumPy array, a DataFrame or Arrow data"
    )


def _stream(data: Any) -> pa.RecordBatchReader:
    reader = (
        data if isinstance(data, pa.RecordBatchReader) else pa.RecordBatchReader.from_stream(data)
    )
    schema = pa.schema(
        [
            field.with_type(_WITHOUT_VIEWS.get(str(field.type), field.type))
            for field in reader.schema
        ]
    )
    return reader if schema == reader.schema else reader.cast(schema)


def _table(columns: list[tuple[Any, Any]]) -> pa.RecordBatchReader:
    arrays = []
    for name, values in columns:
        try:
            array = _column(values)
            # An empty or missing column is float64 in pandas, whatever it stands for.
            arrays.append(pa.nulls(len(array)) if array.null_count == len(array) else array)
        except (pa.ArrowException, TypeError, ValueError, OverflowError) as error:
            raise DataError(f"cannot convert the column {name!r}: {error}") from error
    if len({len(array) for array in arrays}) != 1:
        raise DataError(f"expected columns of one length, found {[len(a) for a in arrays]}")
    return _stream(pa.table(arrays, [str(name) for name, _ in columns]).to_reader())


def _column(values: Any) -> pa.Array | pa.ChunkedArray:
    if isinstance(values, pa.Array | pa.ChunkedArray):
        return values
    if isinstance(values, str | bytes | Mapping | set) or not hasattr(values, "__len__"):
        raise TypeError("expected a sequence with a value for each row")
    if isinstance(values, np.ndarray) and values.dtype.kind != "O":
        return _array(values)
    if getattr(values, "dtype", np.dtype("O")) != np.dtype("O"):
        return pa.array(values)
    if hasattr(values, "isna"):
        values = [None if gap else v for v, gap in zip(values, values.isna(), strict=True)]
    return pa.array([_cell(value) for value in values])


def _cell(value: object) -> object:
    if value is np.ma.masked:
        return None
    if isinstance(value, np.ndarray) and _tensors.is_tensor(value.ndim, value.dtype):
        return _tensors.encode(value)
    # As a struct, each document would gain the keys of all others.
    return json.dumps(value) if isinstance(value, dict) else value


def _array(values: NDArray[Any]) -> pa.Array | pa.ChunkedArray:
    values = values.astype(values.dtype.newbyteorder("="), copy=False)
    if values.dtype.str[1:] in ("M8[m]", "M8[h]", "m8[m]", "m8[h]", "m8[D]"):
        values = values.astype(f"{values.dtype.kind}8[s]")
    if values.ndim == 1:
        # pyarrow would end such a value at its first zero byte.
        return pa.array(values.tolist() if values.dtype.kind == "S" else values)
    absent = np.zeros(len(values), bool)
    if np.ma.is_masked(values):
        absent = np.ma.getmaskarray(values).reshape(len(values), -1).all(axis=1)
    if _tensors.is_tensor(values.ndim - 1, values.dtype):
        rows = zip(values, absent, strict=True)
        return pa.array([None if gap else _tensors.encode(v) for v, gap in rows], pa.large_binary())
    return pa.FixedSizeListArray.from_arrays(
        pa.array(values.reshape(-1)), values.shape[1], mask=pa.array(absent)
    )
