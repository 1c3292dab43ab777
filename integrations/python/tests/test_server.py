"""Starting, joining and stopping servers."""

import os
import signal
import subprocess
import unittest
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

from support import ROOT

import varve
from varve import _server


class ServerTest(unittest.TestCase):
    def test_clients_share_a_server_that_recovers_and_ends_with_the_last(self) -> None:
        store = ROOT / ("a long path é %t " * 9)
        with ThreadPoolExecutor() as threads:
            first, second = threads.map(varve.connect, [store, store])
        with first:
            first.execute("CREATE TABLE t (n int)")
            first.append("t", {"n": [1]})
        second.append("t", {"n": [2]})

        killed = _server.find(store)
        assert killed and killed.socket
        os.kill(killed.pid, signal.SIGKILL)
        with self.assertRaises(varve.OperationalError):
            second.commit()
        second.close()
        killed.socket.unlink()
        killed.socket.parent.rmdir()

        with varve.connect(store) as third:
            self.assertEqual([(1,)], third.execute("SELECT n FROM t").fetchall())
            sockets = third.info.host
        self.assertIsNone(_server.find(store))
        self.assertFalse(os.path.exists(sockets))

    def test_a_users_server_is_joined_and_left_running(self) -> None:
        store = ROOT / "served"
        command = [
            "varve",
            "-q",
            "-d",
            str(store),
            "serve",
            "--port=0",
            "--http-port=off",
            "--pg-port=0",
        ]
        with subprocess.Popen(command, stdout=subprocess.PIPE) as server:
            try:
                assert server.stdout and server.stdout.readline()
                with varve.connect(store) as db:
                    db.execute("CREATE TABLE t AS SELECT 7 n")
                    url = f"postgresql://default@127.0.0.1:{db.info.port}/varve"
                with varve.connect(url) as db:
                    self.assertEqual([7], db.numpy("TABLE t")["n"].tolist())
            finally:
                server.terminate()

    def test_a_failed_start_gives_its_reason(self) -> None:
        with self.assertRaisesRegex(varve.OperationalError, "max-clients must be"):
            varve.connect(ROOT / "failed", settings={"max-clients": "many"})
        with (
            mock.patch.dict(os.environ, VARVE_HOME=str(ROOT)),
            self.assertRaisesRegex(varve.OperationalError, "cannot find the varve command"),
        ):
            varve.connect(ROOT / "failed")
