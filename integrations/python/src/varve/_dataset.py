"""Batches for training: the rows of one table, each with the latest rows of others at its time."""

from __future__ import annotations

import operator
from collections.abc import Iterator, Mapping, Sequence
from datetime import timedelta
from typing import TYPE_CHECKING, Any

import numpy as np
from numpy.typing import NDArray
from psycopg import ProgrammingError, sql

from . import _tables

if TYPE_CHECKING:
    from ._connection import Connection


class Dataset:
    """A sequence of batches, each a dict of arrays named ``table.column`` and ``ts``.

    It holds only the times of its samples, and reads a batch when that is asked for. Each worker
    of ``DataLoader(dataset, batch_size=None, num_workers=n)`` reads with its own session.
    """

    def __init__(
        self,
        connection: Connection,
        tables: Mapping[str, Sequence[str]],
        batch_size: int = 64,
        *,
        tolerance: timedelta = timedelta(seconds=1),
        where: str = "true",
        by: str | None = None,
        time: str = "ts",
        shuffle: bool = True,
        seed: int = 0,
    ) -> None:
        """Take a sample for each time in the first of ``tables``, which lists the columns to read.

        A sample needs a row in each other table at its time or up to ``tolerance`` before it,
        with the same value in the column ``by``. That is ``device`` if all tables have one.
        ``where`` is a SQL condition on the aligned rows.
        """
        if not tables or batch_size < 1 or any(isinstance(each, str) for each in tables.values()):
            raise ProgrammingError(
                "expected a list of columns for each table, and a positive batch_size"
            )
        self._connection = connection
        self._batch_size = batch_size
        self._shuffle = shuffle
        self._seed = seed
        first, *others = names = [self._quoted(table) for table in tables]
        types = [_tables.column_types(connection, name) for name in names]
        by = by or ("device" if all("device" in each for each in types) else None)
        keys = [time, by] if by else [time]
        ts, *group = map(self._quoted, keys)
        self._time_type = types[0].get(time, "")
        micros = tolerance // timedelta(microseconds=1)
        span = 1000 * micros if self._time_type == "bigint" else f"INTERVAL '{micros} microseconds'"
        joins = "".join(
            f" ASOF JOIN {other} ON {first}.{ts} >= {other}.{ts}"
            f" AND {other}.{ts} >= {first}.{ts} - {span}"
            + "".join(f" AND {other}.{each} = {first}.{each}" for each in group)
            for other in others
        )
        self._rest = f"{joins} WHERE ({where}\n)"
        nanos = (
            f"{first}.{ts}"
            if self._time_type == "bigint"
            else f"(extract(epoch FROM {first}.{ts}) * 1000000000)::bigint"
        )
        label = f"{first}.{group[0]}::text" if group else "''"
        self._read_keys(
            f"SELECT DISTINCT {nanos}, {label} FROM {first}{self._rest}"
            f" AND {label} IS NOT NULL ORDER BY 1, 2"
        )
        columns = [
            f"{self._quoted(table, column)} AS {self._quoted(f'{table}.{column}')}"
            for table, listed in tables.items()
            for column in listed
        ]
        self._select = ", ".join(["_sample._number", *columns])
        self._rest = (
            f"JOIN {first} ON {first}.{ts} = _sample._time AND {label} = _sample._label{self._rest}"
        )
        self.set_epoch(0)

    def _quoted(self, *names: str) -> str:
        return sql.Identifier(*names).as_string(self._connection)

    def _read_keys(self, query: str) -> None:
        labels: dict[str, int] = {}
        times, groups = [np.empty(0, np.int64)], [np.empty(0, np.int32)]
        with self._connection.batches(query) as reader:
            for batch in reader:
                times.append(batch[0].to_numpy().copy())
                numbers = [labels.setdefault(each, len(labels)) for each in batch[1].to_pylist()]
                groups.append(np.array(numbers, np.int32))
        self._times, self._groups = np.concatenate(times), np.concatenate(groups)
        self._labels = list(labels)

    def set_epoch(self, epoch: int) -> None:
        """Deal the samples into other batches. The same seed and epoch give the same ones."""
        self._order = np.arange(len(self._times))
        if self._shuffle:
            np.random.default_rng([self._seed, epoch]).shuffle(self._order)

    def __len__(self) -> int:
        return -(-len(self._times) // self._batch_size)

    def __iter__(self) -> Iterator[dict[str, NDArray[Any]]]:
        return map(self.__getitem__, range(len(self)))

    def __getitem__(self, index: int) -> dict[str, NDArray[Any]]:
        start = range(len(self))[operator.index(index)] * self._batch_size
        chosen = self._order[start : start + self._batch_size]
        times = self._times[chosen]
        texts = (
            times
            if self._time_type == "bigint"
            else np.datetime_as_string(times.view("M8[ns]"), "us", "UTC")
        )
        samples = ", ".join(
            f"({i}, '{texts[i]}'::{self._time_type}, "
            f"{sql.quote(self._labels[self._groups[chosen[i]]], self._connection)})"
            for i in np.argsort(times)
        )
        batch = self._connection.numpy(
            f"SELECT {self._select} "
            f"FROM (VALUES {samples}) _sample (_number, _time, _label) {self._rest}"
        )
        numbers = batch.pop("_number")
        order = np.argsort(numbers, kind="stable")
        return {
            "ts": times[numbers[order]],
            **{name: _dense(each[order]) for name, each in batch.items()},
        }


def _dense(column: NDArray[Any]) -> NDArray[Any]:
    """Convert what a tensor cannot hold: times, masks and arrays of arrays."""
    if column.dtype.kind in "mM":
        column = column.astype(f"{column.dtype.kind}8[ns]").astype(np.int64)
    if isinstance(column, np.ma.MaskedArray):
        return np.asarray(
            column.data if column.dtype == object else np.where(column.mask, np.nan, column.data)
        )
    shapes = {getattr(each, "shape", None) for each in column} if column.dtype == object else set()
    return np.stack(list(column)) if len(shapes) == 1 and None not in shapes else column
