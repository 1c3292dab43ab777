"""Moves record batches with ``COPY ... (FORMAT arrow)``."""

import io
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from typing import Any

import psycopg
import pyarrow as pa
from psycopg.abc import Params
from psycopg.generators import copy_to

# The server holds one record batch and one message at a time.
BATCH_BYTES = 512 << 10
_MESSAGE_BYTES = 120 << 10


class _Sender(io.RawIOBase):
    """Waits for each message to leave, since libpq would otherwise buffer the whole input."""

    def __init__(self, connection: psycopg.Connection[Any]) -> None:
        self._connection = connection

    def writable(self) -> bool:
        return True

    def write(self, data: Any) -> int:
        view = memoryview(data).cast("B")
        for at in range(0, len(view), _MESSAGE_BYTES):
            piece = view[at : at + _MESSAGE_BYTES]
            self._connection.wait(copy_to(self._connection.pgconn, piece, flush=len(piece) > 256))
        return len(view)


class _Receiver:
    """The part of a file's interface that pyarrow reads from."""

    closed = False

    def __init__(self, copy: psycopg.Copy) -> None:
        self.messages = iter(copy)
        self._rest = memoryview(b"")

    def read(self, size: int) -> bytes:
        pieces = []
        while size > 0 and (rest := self._rest or memoryview(next(self.messages, b""))):
            pieces.append(rest[:size])
            self._rest = rest[size:]
            size -= len(rest)
        return b"".join(pieces)


def write(
    cursor: psycopg.Cursor[Any],
    target: str,
    schema: pa.Schema,
    batches: Iterable[pa.RecordBatch],
    *,
    round: bool,
) -> int:
    """Copy to ``target``, the SQL text of a table and its columns, and return the row count."""
    with cursor.copy(f"COPY {target} FROM STDIN (FORMAT arrow, ROUND {round})") as copy:
        # Without any write, psycopg would add the header and trailer of the binary format.
        copy.write(b"")
        writer = pa.ipc.new_stream(_Sender(cursor.connection), schema)
        for batch in batches:
            for part in _split(batch):
                writer.write_batch(part)
        writer.close()
    return cursor.rowcount


def _split(batch: pa.RecordBatch) -> Iterator[pa.RecordBatch]:
    size = sum(_own_bytes(column) for column in batch.columns)
    step = max(1, batch.num_rows * BATCH_BYTES // max(1, size))
    if 2 * step > batch.num_rows:
        yield batch
    else:
        for start in range(0, batch.num_rows, step):
            yield from _split(batch.slice(start, step))


def _own_bytes(column: pa.Array) -> int:
    """A dictionary is sent once, however its column is split."""
    return int((column.indices if pa.types.is_dictionary(column.type) else column).nbytes)


@contextmanager
def read(
    cursor: psycopg.Cursor[Any], query: str, params: Params | None
) -> Iterator[pa.RecordBatchReader]:
    """Run a query. COPY has no parameters, so psycopg quotes them into its text."""
    query = query.rstrip("; \t\r\n")
    with cursor.copy(f"COPY ({query}\n) TO STDOUT (FORMAT arrow)", params) as copy:
        receiver = _Receiver(copy)
        yield pa.ipc.open_stream(pa.PythonFile(receiver, mode="r"))
        # Cancelling the rest would abort the transaction.
        for _ in receiver.messages:
            pass
