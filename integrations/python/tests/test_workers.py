"""Sessions of forked workers, and batches for training."""

import multiprocessing
import os
import pickle
from datetime import timedelta

import numpy as np
from numpy.testing import assert_array_equal
from support import STORE, DatabaseTest

import varve


class WorkersTest(DatabaseTest):
    def test_a_forked_worker_has_its_own_session_and_leaves_the_parents_alone(self) -> None:
        with varve.connect(STORE) as db:
            db.execute("CREATE TEMPORARY TABLE own (n int)")
            cursor = db.execute("SELECT pg_backend_pid()", prepare=True)
            parent = cursor.fetchone()

            def work() -> None:
                self.assertRaises(varve.Error, cursor.execute, "SELECT 1")
                self.assertNotEqual(parent, db.execute("SELECT pg_backend_pid()").fetchone())
                for _ in range(50):
                    self.assertEqual(os.getpid(), db.numpy("SELECT %s AS n", [os.getpid()])["n"][0])
                db.close()

            fork = multiprocessing.get_context("fork")
            workers = [fork.Process(target=each) for each in (work, work, db.close)]
            for worker in workers:
                worker.start()
            for worker in workers:
                worker.join()
                self.assertEqual(0, worker.exitcode)
            self.assertEqual([], db.execute("SELECT * FROM own").fetchall())

    def test_batches_are_aligned_by_time_and_device_and_cover_each_sample_once(self) -> None:
        steps = np.arange(100)
        times = np.datetime64("2026-01-01", "us") + 1_000_003 * steps
        for device, offset in ("a'%", 0), ("b", 1000):
            n = steps + offset
            self.db.append(
                "t",
                {
                    "ts": times,
                    "device": [device] * 100,
                    "n": n,
                    "image": np.ones((100, 2, 3)) * n[:, None, None],
                },
            )
            self.db.append(
                "u",
                {
                    "ts": times[::4] - np.timedelta64(1, "us"),
                    "device": [device] * 25,
                    "scan": np.c_[n, n][::4],
                },
            )
        data = varve.Dataset(
            self.db,
            {"t": ["n", "image"], "u": ["scan"]},
            16,
            tolerance=timedelta(seconds=1.5),
            where="n % 1000 < 80",
        )
        self.assertEqual(5, len(data))
        seen = np.concatenate([batch["t.n"] for batch in data])
        expected = [n for n in range(1080) if n % 1000 < 80 and n % 4 < 2]
        self.assertEqual(expected, sorted(seen))
        for batch in data:
            n = batch["t.n"]
            assert_array_equal(batch["ts"], times[n % 1000].astype("M8[ns]").astype(int))
            assert_array_equal(batch["t.image"][:, 1, 2], n)
            assert_array_equal(batch["u.scan"][:, 1], n - n % 4)
        assert_array_equal(pickle.loads(pickle.dumps(data))[-1]["t.n"], seen[-16:])
        data.set_epoch(1)
        self.assertNotEqual(set(seen[:16]), set(data[0]["t.n"]))
