"""Lets SQLAlchemy, and so pandas and Polars, open a directory as ``varve:///DIR``."""

from typing import Any, NoReturn

from sqlalchemy import URL
from sqlalchemy.dialects.postgresql.psycopg import PGDialect_psycopg
from sqlalchemy.exc import ArgumentError

from . import _adapters
from ._connection import connect


class Dialect(PGDialect_psycopg):
    """PostgreSQL's dialect on a connection of ``varve.connect``."""

    supports_statement_cache = True

    @classmethod
    def get_async_dialect_cls(cls, url: URL) -> NoReturn:
        """The inherited dialect would take the directory for a database of the local PostgreSQL."""
        raise ArgumentError(
            "varve:///DIR has no async engine; run 'varve -d DIR serve --pg-port 5432', and use "
            "postgresql+psycopg://default@127.0.0.1:5432/varve"
        )

    def create_connect_args(self, url: URL) -> tuple[list[str], dict[str, Any]]:
        """Take the directory from the path, and the arguments of ``connect`` from the query."""
        if url.host:
            raise ValueError("expected varve:///DIR; a server has postgresql+psycopg://HOST")
        parent: Any = super()
        options: dict[str, Any] = parent.create_connect_args(url)[1]
        options["small"] = options.get("small", "").lower() in ("1", "true")
        _adapters.register(options["context"])
        return [url.database or ""], options | {"dbname": url.query.get("dbname", "varve")}

    def connect(self, *arguments: Any, **options: Any) -> Any:
        """Join or start the directory's server."""
        return connect(*arguments, **options)
