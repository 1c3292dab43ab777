"""The SQLAlchemy dialect."""

import unittest

from sqlalchemy import make_url
from sqlalchemy.exc import ArgumentError

from varve._sqlalchemy import Dialect


class DialectTest(unittest.TestCase):
    def test_an_async_engine_is_rejected_instead_of_reaching_another_server(self) -> None:
        with self.assertRaisesRegex(ArgumentError, "no async engine"):
            Dialect.get_async_dialect_cls(make_url("varve:///data"))
