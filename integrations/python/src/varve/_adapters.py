"""Lets NumPy arrays be parameters, and returns vectors and images as arrays."""

import binascii
from typing import Any

import numpy as np
import psycopg
from numpy.typing import NDArray
from psycopg import abc
from psycopg.adapt import AdaptersMap, Dumper, Loader, PyFormat, Transformer
from psycopg.pq import Escaping, Format

from . import _tensors

_VECTOR_OID = 16000


class _ArrayDumper(Dumper):
    """Leaves the work to psycopg's dumper of bytes, of a list or of a scalar."""

    _inner: abc.Dumper

    def _choose(self, obj: NDArray[Any]) -> abc.Dumper:
        sample = b"" if _tensors.is_tensor(obj.ndim, obj.dtype) else obj.tolist()
        return Transformer(self.connection).get_dumper(sample, PyFormat.from_pq(self.format))

    def get_key(self, obj: NDArray[Any], format: PyFormat) -> Any:
        return self.cls, obj.dtype, self._choose(obj).oid

    def upgrade(self, obj: NDArray[Any], format: PyFormat) -> Dumper:
        dumper = type(self)(self.cls, self.connection)
        dumper._inner = self._choose(obj)
        dumper.oid = dumper._inner.oid
        return dumper

    def dump(self, obj: NDArray[Any]) -> abc.Buffer | None:
        if obj.dtype.kind in "mM":
            raise psycopg.DataError(
                "pass times as a list of datetime or timedelta, not as an array"
            )
        tensor = _tensors.is_tensor(obj.ndim, obj.dtype)
        return self._inner.dump(_tensors.encode(obj) if tensor else obj.tolist())


class _BinaryArrayDumper(_ArrayDumper):
    format = Format.BINARY


class _VectorLoader(Loader):
    def load(self, data: abc.Buffer) -> NDArray[np.float32]:
        return np.array(bytes(data)[1:-1].split(b","), np.float32)


class _BinaryVectorLoader(Loader):
    format = Format.BINARY

    def load(self, data: abc.Buffer) -> NDArray[np.float32]:
        return np.frombuffer(data, ">f4", offset=4).astype(np.float32)


class _BytesLoader(Loader):
    def load(self, data: abc.Buffer) -> NDArray[Any] | bytes:
        if data[:2] == b"\\x":
            return _tensors.decode(binascii.unhexlify(memoryview(data)[2:]))
        return _tensors.decode(Escaping().unescape_bytea(bytes(data)))


class _BinaryBytesLoader(Loader):
    format = Format.BINARY

    def load(self, data: abc.Buffer) -> NDArray[Any] | bytes:
        return _tensors.decode(data)


def register(adapters: AdaptersMap) -> AdaptersMap:
    """Add the adapters to a map, and return it."""
    adapters.register_dumper(np.ndarray, _ArrayDumper)
    # The dumper that is registered last serves the placeholder %s.
    adapters.register_dumper(np.ndarray, _BinaryArrayDumper)
    adapters.register_loader(_VECTOR_OID, _VectorLoader)
    adapters.register_loader(_VECTOR_OID, _BinaryVectorLoader)
    adapters.register_loader("bytea", _BytesLoader)
    adapters.register_loader("bytea", _BinaryBytesLoader)
    return adapters


ADAPTERS = register(AdaptersMap(psycopg.adapters))
