"""Stores an image or another array in ``bytea``, in NumPy's ``.npy`` format.

A comment in the header marks these values, so that a user's own ``.npy`` bytes stay bytes.
"""

import re
import struct
from typing import Any

import numpy as np
from numpy.typing import NDArray
from psycopg import DataError
from psycopg.abc import Buffer

_MAGIC = b"\x93NUMPY\x01\x00"
_HEADER = re.compile(
    _MAGIC + rb"..\{'descr': '([<>|][biufc]\d{1,2})', 'fortran_order': False, "
    rb"'shape': \(([\d, ]{0,999})\)\} # varve 1 {0,63}\n",
    re.DOTALL,
)


def is_tensor(dimensions: int, dtype: np.dtype[Any]) -> bool:
    """Return whether such an array goes to ``bytea``, and not to a vector or a SQL array."""
    return dimensions > 1 or (dimensions == 1 and dtype == np.uint8)


def encode(array: NDArray[Any]) -> bytes:
    """Return the stored form of an array."""
    if array.dtype.kind not in "biufc" or np.ma.is_masked(array):
        raise DataError(f"an array of shape {array.shape} must hold only numbers, without a mask")
    text = f"{{'descr': '{array.dtype.str}', 'fortran_order': False, 'shape': {array.shape}}}"
    header = text.encode() + b" # varve 1"
    header += b" " * (-(len(_MAGIC) + 3 + len(header)) % 64) + b"\n"
    return b"".join(
        [_MAGIC, struct.pack("<H", len(header)), header, np.ascontiguousarray(array).data]
    )


def decode(value: Buffer) -> NDArray[Any] | bytes:
    """Reverse ``encode``, and return any other value as bytes."""
    if header := _HEADER.match(value):
        try:
            shape = [int(size) for size in re.findall(rb"\d+", header[2])]
            return (
                np.frombuffer(value, header[1].decode(), offset=header.end()).reshape(shape).copy()
            )
        except (TypeError, ValueError):
            pass  # SQL has cut or changed the value.
    return bytes(value)
