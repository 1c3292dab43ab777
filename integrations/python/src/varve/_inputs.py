"""Converts the argument of ``append`` to record batches."""

import json
import sys
from collections.abc import Mapping
from datetime import date, datetime, time
from numbers import Number
from typing import Any

import numpy as np
import pyarrow as pa
from numpy.typing import NDArray
from psycopg import DataError, ProgrammingError

from . import _tables, _tensors

# A slice of a view keeps all the bytes of its array, so it could not be sent in parts.
_WITHOUT_VIEWS = {"string_view": pa.large_string(), "binary_view": pa.large_binary()}


def to_batches(data: Any, types: dict[str, str]) -> tuple[pa.RecordBatchReader, bool]:
    """Return the batches, and whether their fields name the table's columns.

    ``types`` has the SQL type of each column, and is empty if the table is new.
    """
    pandas = sys.modules.get("pandas")
    if pandas and isinstance(data, pandas.DataFrame):
        if any(name is not None for name in data.index.names):
            data = data.reset_index()
        elif data.index.dtype.kind not in "iu" and len(data):
            raise ProgrammingError("name the DataFrame's index after its column, or drop it")
        return _table(list(data.items()), types), not isinstance(data.columns, pandas.RangeIndex)
    if isinstance(data, Mapping):
        return _table(list(data.items()), types), True
    if isinstance(data, np.ndarray) and data.dtype.names:
        return _table([(name, data[name]) for name in data.dtype.names], types), True
    if isinstance(data, np.ndarray) and data.ndim == 2:
        return _table(list(enumerate(data.T)), types), False
    if hasattr(data, "__arrow_c_stream__"):
        return _stream(data, types), True
    raise ProgrammingError(
        f"cannot append this {type(data).__name__}; pass a dict of columns, a structured or "
        "two-dimensional NumPy array, a DataFrame or Arrow data"
    )


def _stream(data: Any, types: dict[str, str]) -> pa.RecordBatchReader:
    reader = (
        data if isinstance(data, pa.RecordBatchReader) else pa.RecordBatchReader.from_stream(data)
    )
    schema = pa.schema(
        [field.with_type(_sent(field.type, types.get(field.name, ""))) for field in reader.schema]
    )
    return (
        reader
        if schema == reader.schema
        else pa.RecordBatchReader.from_batches(schema, (_cast(batch, schema) for batch in reader))
    )


def _sent(kind: pa.DataType, target: str) -> pa.DataType:
    """Bytes for a text column are its UTF-8, which the server would store as hexadecimal digits."""
    if pa.types.is_dictionary(kind):
        return pa.dictionary(kind.index_type, _sent(kind.value_type, target), kind.ordered)
    if _tables.is_list(kind):
        element = _sent(kind.value_type, target)
        return kind if element == kind.value_type else pa.large_list(element)
    if str(kind).startswith("extension<pandas"):
        raise DataError(f"no column holds {kind}; append the DataFrame itself")
    if (
        "binary" in str(kind)
        and not kind.num_fields
        and target.startswith(("text", "char", "json"))
    ):
        return pa.large_string()
    return _WITHOUT_VIEWS.get(str(kind), kind)


def _cast(batch: pa.RecordBatch, schema: pa.Schema) -> pa.RecordBatch:
    try:
        return batch.cast(schema)
    except pa.ArrowException as error:
        raise DataError(f"cannot convert bytes to text: {error}") from error


def _table(columns: list[tuple[Any, Any]], types: dict[str, str]) -> pa.RecordBatchReader:
    arrays, fields = [], []
    in_order = dict(enumerate(types.values()))
    targets = {str(name): types.get(str(name)) or in_order.get(name, "") for name, _ in columns}
    for name, values in columns:
        try:
            is_json = not types and _has_documents(values)
            array = _column(values, "json" if is_json else targets[str(name)])
        except (pa.ArrowException, TypeError, ValueError, OverflowError) as error:
            raise DataError(f"cannot convert the column {name!r}: {error}") from error
        # An empty or missing column is float64 in pandas, whatever it stands for.
        arrays.append(pa.nulls(len(array)) if types and array.null_count == len(array) else array)
        fields.append(
            pa.field(str(name), arrays[-1].type, metadata={"varve.json": "1"} if is_json else None)
        )
    if len({len(array) for array in arrays}) != 1:
        raise DataError(f"expected columns of one length, found {[len(a) for a in arrays]}")
    return _stream(pa.table(arrays, schema=pa.schema(fields)).to_reader(), targets)


def _has_documents(values: Any) -> bool:
    holds_objects = (
        isinstance(values, list | tuple) or str(getattr(values, "dtype", "")) == "object"
    )
    return holds_objects and any(isinstance(each, dict) or _has_documents(each) for each in values)


def _column(values: Any, target: str) -> pa.Array | pa.ChunkedArray:
    if isinstance(values, pa.Array | pa.ChunkedArray):
        return values
    if isinstance(values, str | bytes | Mapping | set) or not hasattr(values, "__len__"):
        raise TypeError("expected a sequence with a value for each row")
    if hasattr(values, "to_arrow"):
        return values.to_arrow()
    if hasattr(values, "__dlpack__") and not isinstance(values, np.ndarray):
        values = np.asarray(values)
    if isinstance(values, np.ndarray):
        nested = values.ndim > 1 and (
            target.startswith("json")
            or (_tensors.is_tensor(values.ndim - 1, values.dtype) and _takes_lists(target))
        )
        if values.dtype.kind == "M" and values.ndim == 1 and target.endswith(" with time zone"):
            # NumPy has no zones, and ``Connection.numpy`` gives its times in UTC.
            times = _array(values)
            return times.cast(pa.timestamp(getattr(times.type, "unit", "s"), "UTC"))
        if values.dtype.kind != "O" and not nested:
            return _array(values)
    elif getattr(values, "dtype", np.dtype("O")) != np.dtype("O"):
        array = pa.array(values)
        # Arrow has only the ordinal of a period.
        return pa.array(values.astype("string")) if "extension<pandas" in str(array.type) else array
    if hasattr(values, "isna"):
        values = [None if gap else v for v, gap in zip(values, values.isna(), strict=True)]
    return _objects([_cell(value, target) for value in values])


def _takes_lists(target: str) -> bool:
    return target.endswith("[]") or target.startswith("vector")


def _cell(value: Any, target: str) -> object:
    if value is np.ma.masked or type(value).__name__ in ("NaTType", "NAType"):
        return None
    # As a struct, each document would gain the keys of all others.
    if isinstance(value, dict) or (
        target in ("json", "jsonb") and not isinstance(value, str | bytes | None)
    ):
        return json.dumps(value, default=_plain)
    if isinstance(value, list | tuple) and _has_documents(value):
        return [_cell(each, "") for each in value] if _takes_lists(target) else _cell(value, "json")
    if isinstance(value, np.ndarray) and _tensors.is_tensor(value.ndim, value.dtype):
        return value.tolist() if _takes_lists(target) else _tensors.encode(value)
    if isinstance(value, np.ma.MaskedArray):
        return value.tolist()
    # Arrow's times have no zone.
    return value.isoformat() if isinstance(value, time) and value.tzinfo else value


def _plain(value: object) -> object:
    if isinstance(value, np.ndarray | np.generic) and value.dtype.kind in "biufUO":
        return value.tolist()
    raise TypeError(f"JSON cannot hold this {type(value).__name__}")


def _objects(cells: list[Any]) -> pa.Array | pa.ChunkedArray:
    """pyarrow would convert all values to the type of the first, without a check."""
    classes = set(map(type, cells)) - {type(None)}
    numbers = {each for each in classes - {bool, np.timedelta64} if issubclass(each, Number)}
    if numbers and numbers != classes:
        raise TypeError("it mixes numbers with other values")
    if classes in ({np.datetime64}, {np.timedelta64}):
        return _array(np.array(cells, classes.pop()))
    if any(issubclass(each, datetime) for each in classes):
        cells = [datetime.combine(v, time()) if type(v) is date else v for v in cells]
        if len({getattr(v, "tzinfo", None) is None for v in cells if v is not None}) > 1:
            raise TypeError("it mixes times with and without a zone")
    array = pa.array(cells)
    if pa.types.is_timestamp(array.type) and any(getattr(v, "nanosecond", 0) for v in cells):
        return pa.array(cells, pa.timestamp("ns", array.type.tz))
    if pa.types.is_duration(array.type) and any(getattr(v, "nanoseconds", 0) for v in cells):
        return pa.array(cells, pa.duration("ns"))
    return array


def _array(values: NDArray[Any]) -> pa.Array | pa.ChunkedArray:
    values = values.astype(values.dtype.newbyteorder("="), copy=False)
    if (kind := values.dtype.kind) in "mM":
        # pyarrow ignores a multiple of a unit, and lacks the coarse ones.
        unit = np.datetime_data(values.dtype)[0]
        if kind == "M" and unit in ("Y", "M", "W", "D"):
            unit = "D"
        elif unit in ("W", "D", "h", "m"):
            unit = "s"
        values = values.astype(f"{kind}8[{unit}]", copy=False)
    if values.ndim == 1:
        # pyarrow would end such a value at its first zero byte.
        return pa.array(values.tolist() if values.dtype.kind in "SU" else values)
    absent = np.zeros(len(values), bool)
    if np.ma.is_masked(values):
        absent = np.ma.getmaskarray(values).reshape(len(values), -1).all(axis=1)
    if _tensors.is_tensor(values.ndim - 1, values.dtype):
        rows = zip(values, absent, strict=True)
        return pa.array([None if gap else _tensors.encode(v) for v, gap in rows], pa.large_binary())
    return pa.FixedSizeListArray.from_arrays(
        pa.array(values.reshape(-1)), values.shape[1], mask=pa.array(absent)
    )
