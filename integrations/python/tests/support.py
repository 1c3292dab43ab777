"""One server for all tests, which is started through the ``varve`` command on the path."""

import atexit
import functools
import shutil
import tempfile
import unittest
from pathlib import Path
from typing import Any

import varve

ROOT = Path(tempfile.mkdtemp())
STORE = ROOT / "shared"


@functools.cache
def keeper() -> varve.Connection:
    connection = varve.connect(STORE, small=True, autocommit=True)
    atexit.register(connection.close)
    return connection


atexit.register(shutil.rmtree, ROOT)


class DatabaseTest(unittest.TestCase):
    def setUp(self) -> None:
        keeper().execute("DROP TABLE IF EXISTS t, u CASCADE")
        self.db = varve.connect(STORE, autocommit=True)
        self.addCleanup(self.db.close)

    def rows(self, query: str, *params: object) -> list[Any]:
        return self.db.execute(query, params).fetchall()
