"""The connection, and the function that opens it."""

from __future__ import annotations

import os
import weakref
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import TYPE_CHECKING, Any

import psycopg
import pyarrow as pa
from numpy.typing import NDArray
from psycopg import sql
from psycopg.abc import Params

from . import _adapters, _copy, _inputs, _results, _server
from ._cursor import Cursor

if TYPE_CHECKING:
    from pandas import DataFrame


class Connection(psycopg.Connection[Any]):
    """A psycopg connection that also moves columns as Arrow record batches."""

    _release: weakref.finalize[..., Any] | None = None

    def append(self, table: str | tuple[str, str], data: object) -> int:
        """Insert all rows or none in the current transaction, and return their number.

        ``table`` is an exact name, or a schema and a name. ``data`` is a dict of columns, a NumPy
        array that is structured or has two dimensions, a DataFrame, or any Arrow stream.
        """
        target: sql.Composable = sql.Identifier(*([table] if isinstance(table, str) else table))
        batches, named = _inputs.to_batches(data)
        if named:
            target += sql.SQL(" ({})").format(
                sql.SQL(", ").join(map(sql.Identifier, batches.schema.names))
            )
        with self.cursor() as cursor:
            return _copy.write(cursor, target.as_string(self), batches.schema, batches)

    @contextmanager
    def batches(
        self, query: str | sql.Composable, params: Params | None = None
    ) -> Iterator[pa.RecordBatchReader]:
        """Stream a result of any size. The connection is busy until the block ends."""
        text = query if isinstance(query, str) else query.as_string(self)
        with self.cursor() as cursor, _copy.read(cursor, text, params) as reader:
            yield reader

    def arrow(self, query: str | sql.Composable, params: Params | None = None) -> pa.Table:
        """Return a result as an Arrow table."""
        with self.batches(query, params) as reader:
            return reader.read_all()

    def numpy(
        self, query: str | sql.Composable, params: Params | None = None
    ) -> dict[str, NDArray[Any]]:
        """Return an array for each column. One with nulls is a masked array."""
        return _results.to_numpy(self.arrow(query, params))

    def pandas(self, query: str | sql.Composable, params: Params | None = None) -> DataFrame:
        """Return a result as a DataFrame."""
        return _results.to_pandas(self.arrow(query, params))

    def close(self) -> None:
        """Close. The last client of a local server waits until the directory is free."""
        super().close()
        if self._release is not None:
            self._release()


def connect(
    database: str | os.PathLike[str],
    *,
    autocommit: bool = False,
    small: bool = False,
    linger: int = 0,
    key_file: str | os.PathLike[str] | None = None,
    settings: Mapping[str, str | int] | None = None,
    **options: Any,
) -> Connection:
    """Connect to the store in a directory, or to a ``postgresql://`` URL.

    If the directory has no server, this starts one with ``small``, ``key_file`` and ``settings``.
    It stops ``linger`` seconds after its last client. Other options go to ``psycopg.connect``.
    """
    options = {
        "autocommit": autocommit,
        "context": _adapters.ADAPTERS,
        "cursor_factory": Cursor,
        **options,
    }
    name = os.fspath(database)
    if name.startswith(("postgresql://", "postgres://")):
        if small or linger or key_file or settings:
            raise psycopg.ProgrammingError("small, linger, key_file and settings need a directory")
        return Connection.connect(name, **options)
    if name in ("", ":memory:") or "://" in name:
        raise psycopg.ProgrammingError("expected a directory or a postgresql:// URL")

    directory = Path(name).expanduser().resolve()
    arguments = [
        *(["--small"] if small else []),
        *(["--key-file", os.path.abspath(key_file)] if key_file else []),
        *("-d", str(directory), "serve", "--local", f"--linger={linger}"),
        *(f"--set={key}={value}" for key, value in (settings or {}).items()),
    ]
    login: dict[str, Any] = {
        "user": "default",
        "dbname": "varve",
        "password": os.environ.get("VARVE_PASSWORD"),
        **options,
    }
    try:
        connection, lease = _server.join(
            directory, arguments, lambda at: Connection.connect(host=at.host, port=at.port, **login)
        )
    except OSError as error:
        raise psycopg.OperationalError(f"cannot open {directory}: {error}") from error
    connection._release = weakref.finalize(connection, lease.release, connection.pgconn.finish)
    return connection
