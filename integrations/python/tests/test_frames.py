"""Frames that exceed the whole memory budget of a small server."""

import os
from concurrent.futures import ThreadPoolExecutor
from unittest.mock import patch

from support import ROOT, STORE, DatabaseTest

import varve

FRAME = os.urandom(25 << 20)
INSERT = "INSERT INTO t (n, image) VALUES (%s, %s)"


def store_and_read(n: int) -> bool:
    with varve.connect(STORE, autocommit=True) as db:
        db.execute(INSERT, (n, FRAME[n:]))
        rows = db.execute("SELECT image, n FROM t WHERE n = %s", [n], binary=n > 0).fetchall()
        return rows == [(FRAME[n:], n)]


class FramesTest(DatabaseTest):
    def test_clients_send_frames_while_small_commits_continue(self) -> None:
        for table in (
            "(n int PRIMARY KEY, image bytea)",
            "(ts timestamptz DEFAULT now(), n int, image bytea) TIMESERIES(ts)",
        ):
            self.db.execute(
                f"DROP TABLE IF EXISTS t, u; CREATE TABLE t {table}; CREATE TABLE u (n int)"
            )
            with ThreadPoolExecutor() as threads:
                clients = [threads.submit(store_and_read, n) for n in range(3)]
                while not all(client.done() for client in clients):
                    self.db.execute("INSERT INTO u SELECT 1 FROM pg_sleep(0.02)")
            self.assertTrue(all(client.result() for client in clients))
            self.db.append("t", {"n": [3, 4], "image": [FRAME] * 2})
            self.assertTrue(
                [FRAME] * 2 == list(self.db.numpy("SELECT * FROM t WHERE n > 2")["image"])
            )

    def test_frames_stream_through_a_heap_that_could_not_copy_one(self) -> None:
        with (
            patch.dict(os.environ, VARVE_OPTS="-Xmx48m"),
            varve.connect(ROOT / "tiny", small=True) as db,
        ):
            db.execute("CREATE TABLE t (n bigint, image bytea) TIMESERIES(n)")
            db.execute(INSERT, (1, FRAME))
            db.append("t", {"n": [2, 3], "image": [FRAME] * 2})
            db.commit()
            self.assertTrue([FRAME] * 3 == list(db.numpy("TABLE t")["image"]))

    def test_an_appended_value_may_exceed_the_limit_of_a_parameter(self) -> None:
        self.db.execute("CREATE TABLE t (image bytea)")
        self.db.append("t", {"image": [FRAME * 2]})
        self.assertTrue([FRAME * 2] == list(self.db.numpy("TABLE t")["image"]))

    def test_a_function_borrows_heap_for_a_whole_frame(self) -> None:
        self.db.execute("CREATE TABLE t (n int, image bytea)")
        self.db.execute(INSERT, (1, FRAME))
        self.assertEqual([(FRAME[0] & 1,)], self.rows("SELECT get_bit(image, 0) FROM t"))

    def test_binary_copy(self) -> None:
        self.db.execute("CREATE TABLE t (image bytea) WITH (engine = lsm)")
        with self.db.cursor().copy("COPY t FROM STDIN (FORMAT binary)") as copy:
            copy.write_row([FRAME])
        with self.db.cursor().copy("COPY t TO STDOUT (FORMAT binary)") as copy:
            self.assertTrue([(FRAME,)] == list(copy.rows()))

    def test_a_frame_that_does_not_fit_changes_nothing(self) -> None:
        for engine, sent, appended in ("btree", 2, 3), ("rbtree", 1, 1):
            self.db.execute(
                "DROP TABLE IF EXISTS t;"
                f"CREATE TABLE t (n int, image bytea) WITH (engine = {engine})"
            )
            with self.assertRaises(varve.OperationalError):
                self.db.execute(INSERT, (1, FRAME * sent))
            with self.assertRaises(varve.OperationalError):
                self.db.append("t", {"image": [FRAME * appended]})
            self.db.execute(INSERT, (2, b"small"))
            self.assertEqual([(2, b"small")], self.rows("TABLE t"))
