"""The connection, and the function that opens it."""

from __future__ import annotations

import os
import threading
import weakref
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import ExitStack, contextmanager
from functools import partial
from itertools import chain
from pathlib import Path
from typing import TYPE_CHECKING, Any
from urllib.parse import urlencode

import psycopg
import pyarrow as pa
from numpy.typing import NDArray
from psycopg import sql
from psycopg.abc import Params
from psycopg.pq.abc import PGconn

from . import _adapters, _copy, _inputs, _results, _server, _tables
from ._cursor import Cursor

if TYPE_CHECKING:
    import polars
    from pandas import DataFrame

_OPEN: weakref.WeakSet[Connection] = weakref.WeakSet()


class Connection(psycopg.Connection[Any]):
    """A psycopg connection that also moves columns as Arrow record batches."""

    _release: weakref.finalize[..., Any] | None = None
    _reopen: Callable[[], Connection]
    #: The parent's session in a forked process, until the first use opens another.
    _inherited: PGconn | None = None
    #: The database's address for SQLAlchemy, as ``DataFrame.to_sql`` needs it.
    url: str

    def append(self, table: str | tuple[str, str], data: object, *, round: bool = False) -> int:
        """Insert all rows or none in the current transaction, and return their number.

        ``table`` is an exact name, or a schema and a name, and is created if it is missing.
        ``data`` is a dict of columns, a NumPy array that is structured or has two dimensions, a
        DataFrame, or any Arrow stream. Unless ``round`` is set, a value that its column would round
        is an error. Only a float may become the nearest ``real``.
        """
        target = sql.Identifier(*([table] if isinstance(table, str) else table)).as_string(self)
        types = _tables.column_types(self, target)
        reader, named = _inputs.to_batches(data, types)
        names = reader.schema.names
        batches: Iterable[pa.RecordBatch] = reader
        with ExitStack() as stack:
            if named and not types:
                stack.enter_context(self.transaction())
                empty = [pa.nulls(0, kind) for kind in reader.schema.types]
                first = next(iter(reader), pa.record_batch(empty, schema=reader.schema))
                batches = chain([first], reader)
                _tables.create(self, target, first)
            if named:
                target += f" ({sql.SQL(', ').join(map(sql.Identifier, names)).as_string(self)})"
            cursor = stack.enter_context(self.cursor())
            return _copy.write(cursor, target, reader.schema, batches, round=round)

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

    def polars(self, query: str | sql.Composable, params: Params | None = None) -> polars.DataFrame:
        """Return a result as a Polars DataFrame."""
        import polars

        return polars.DataFrame(_results.simplified(self.arrow(query, params)))

    def close(self) -> None:
        """Close. The last client of a local server waits until the directory is free."""
        if self._inherited is not None:
            self.pgconn, self._inherited = self._inherited, None
        super().close()
        if self._release is not None:
            self._release()

    def _leave_session(self) -> None:
        """Run in a forked process, which must never write to its parent's socket."""
        self.lock = threading.Lock()
        if self._inherited is None and not self.closed:
            with open(os.devnull, "rb") as nothing:
                os.dup2(nothing.fileno(), self.pgconn.socket, inheritable=False)
            self._inherited = self.__dict__.pop("pgconn")
            self._inherited.finish()

    def _take_session(self) -> PGconn:
        """Continue on a new session, with the same adapters, factories and handlers."""
        fresh = self._reopen()
        _OPEN.discard(fresh)
        session, inherited = fresh.pgconn, self._inherited
        assert inherited is not None
        session.notice_handler, session.notify_handler = (
            inherited.notice_handler,
            inherited.notify_handler,
        )
        if fresh._release and (lease := fresh._release.detach()):
            self._release = weakref.finalize(self, lease[1], *lease[2])
        fresh.prepare_threshold = self.prepare_threshold
        self._prepared, self._pipeline, self._num_transactions = fresh._prepared, None, 0
        self.pgconn, self._inherited, fresh.pgconn = session, None, inherited
        return session

    if not TYPE_CHECKING:

        def __getattr__(self, name):
            if name == "pgconn" and self._inherited is not None:
                return self._take_session()
            raise AttributeError(f"'Connection' object has no attribute {name!r}")

        def __del__(self):
            if self._inherited is None:
                super().__del__()

    def __reduce__(self) -> tuple[Callable[[], Connection], tuple[()]]:
        """A worker that is spawned, and not forked, connects again too."""
        return self._reopen, ()


def _after_fork() -> None:
    for connection in list(_OPEN):
        connection._leave_session()


os.register_at_fork(after_in_child=_after_fork)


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
    options["autocommit"] = autocommit
    name = os.fspath(database)
    if name.startswith(("postgresql://", "postgres://")):
        if small or linger or key_file or settings:
            raise psycopg.ProgrammingError("small, linger, key_file and settings need a directory")
        return _open(name, [], options)
    if name in ("", ":memory:") or "://" in name:
        raise psycopg.ProgrammingError("expected a directory or a postgresql:// URL")

    directory = Path(name).expanduser().resolve()
    arguments = [
        *(["--small"] if small else []),
        *(["--key-file", os.path.abspath(key_file)] if key_file else []),
        *("-d", str(directory), "serve", "--local", f"--linger={linger}"),
        *(f"--set={key}={value}" for key, value in (settings or {}).items()),
    ]
    return _open(directory, arguments, options)


def _open(place: str | Path, arguments: list[str], given: dict[str, Any]) -> Connection:
    options = {"context": _adapters.ADAPTERS, "cursor_factory": Cursor, **given}
    if isinstance(place, Path):
        connection = _join(place, arguments, options)
        url = f"varve:///{place}"
    else:
        connection = Connection.connect(place, **options)
        url = "postgresql+psycopg" + place[place.index(":") :]
    login = urlencode({key: given[key] for key in ("user", "password", "dbname") if key in given})
    connection.url = url + (("&" if "?" in url else "?") + login if login else "")
    connection._reopen = partial(_open, place, arguments, given)
    _OPEN.add(connection)
    return connection


def _join(directory: Path, arguments: list[str], options: dict[str, Any]) -> Connection:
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
