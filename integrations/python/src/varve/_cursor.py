"""A cursor whose ``executemany`` sends a plain ``INSERT`` as record batches."""

import copy
from collections.abc import Iterable, Iterator
from itertools import chain, groupby, islice
from typing import Any

import psycopg
from psycopg.abc import Params, Query
from psycopg.pq import PipelineStatus, TransactionStatus

from . import _copy
from ._insert import Insert

_CHUNK_ROWS = 8192


class Cursor(psycopg.Cursor[Any]):
    """A psycopg cursor with a faster ``executemany``."""

    #: Fewer rows than this are not worth a look at the catalog. None turns record batches off.
    batch_rows_min: int | None = 128

    def executemany(
        self, query: Query, params_seq: Iterable[Params], *, returning: bool = False
    ) -> None:
        """Run a statement for each set of parameters."""
        insert = None if returning else self._plan(query, params_seq)
        if insert is None:
            super().executemany(query, params_seq, returning=returning)
            return
        # psycopg's pipeline is one transaction, which only an error of the server rolls back.
        connection = self.connection
        alone = connection.info.transaction_status == TransactionStatus.IDLE
        if alone:
            connection.execute("BEGIN")
        try:
            self._insert(query, insert, _Chunks(params_seq))
        finally:
            if alone and not connection.closed:
                connection.commit()

    def _plan(self, query: Query, rows: Iterable[Params]) -> Insert | None:
        if (
            self.batch_rows_min is None
            or self.closed
            or self.connection.pgconn.pipeline_status != PipelineStatus.OFF
            or (isinstance(rows, list | tuple) and len(rows) < self.batch_rows_min)
        ):
            return None
        text = query.as_string(self) if isinstance(query, psycopg.sql.Composable) else query
        return Insert.plan(self, text) if isinstance(text, str) else None

    def _insert(self, query: Query, insert: Insert, chunks: "_Chunks") -> None:
        count = 0
        converted = ((chunk, insert.to_batch(chunk)) for chunk in chunks)
        for schema, run in groupby(converted, lambda each: (each[1].schema,) if each[1] else ()):
            if schema:
                batches = (batch for _, batch in run)
                count += _copy.write(self, insert.target, schema[0], batches, round=True)
            else:
                super().executemany(query, chain.from_iterable(chunk for chunk, _ in run))
                count += self.rowcount
        self._reset()
        self._rowcount = count
        if chunks.failure:
            raise chunks.failure


class _Chunks:
    """Lists of rows. An error of their source waits until the rows before it are inserted."""

    def __init__(self, rows: Iterable[Params]) -> None:
        self.failure: BaseException | None = None
        self._rows = iter(rows)
        if not isinstance(rows, list | tuple):
            # A generator may fill and yield the same list or dict again.
            self._rows = (row if type(row) is tuple else copy.copy(row) for row in self._rows)

    def __iter__(self) -> Iterator[list[Params]]:
        while not self.failure:
            chunk: list[Params] = []
            try:
                chunk.extend(islice(self._rows, _CHUNK_ROWS))
            except BaseException as error:
                self.failure = error
            if not chunk:
                return
            yield chunk
