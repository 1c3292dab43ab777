"""Finds or starts the server of a directory."""

import fcntl
import json
import os
import shutil
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import TypeVar

from psycopg import OperationalError

T = TypeVar("T")

_POLL_SECONDS = 0.01
_START_SECONDS = 600
_STOP_SECONDS = 60
# A server that still listens after this long has other clients.
_NOTICE_SECONDS = 2
_EXIT_LOCKED = 4


@dataclass(frozen=True)
class Address:
    """The contents of ``run/server.json``."""

    host: str
    port: int
    pid: int
    socket: Path | None
    linger_millis: int | None


def find(directory: Path) -> Address | None:
    """Return the address of the running server, which holds a lock on its file."""
    try:
        with open(directory / "run" / "server.json", "rb") as file:
            try:
                fcntl.lockf(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
                return None
            except (BlockingIOError, PermissionError):
                found = json.load(file)
    except (FileNotFoundError, json.JSONDecodeError):
        return None
    if found["version"] != 1:
        raise OperationalError(f"the server of {directory} needs a newer version of this package")
    socket = Path(found["pgSocket"]) if "pgSocket" in found else None
    host = {"0.0.0.0": "127.0.0.1", "::": "::1"}.get(found["bind"], found["bind"])
    return Address(
        str(socket.parent) if socket else host,
        found.get("pgPort", 5432),
        found["pid"],
        socket,
        found.get("lingerMillis"),
    )


class Lease:
    """Marks a Python client of a server, so that the last one can wait for it to stop."""

    def __init__(self, directory: Path, address: Address) -> None:
        self._directory = directory
        self._address = address
        self._owner = os.getpid()
        self._marker = os.open(directory / "run", os.O_RDONLY)
        fcntl.flock(self._marker, fcntl.LOCK_SH)

    def release(self, disconnect: Callable[[], None]) -> None:
        """Disconnect, unless this process has only inherited the connection."""
        try:
            if os.getpid() != self._owner:
                return
            disconnect()
            fcntl.flock(self._marker, fcntl.LOCK_UN)
            fcntl.flock(self._marker, fcntl.LOCK_EX | fcntl.LOCK_NB)
            fcntl.flock(self._marker, fcntl.LOCK_UN)
        except BlockingIOError:
            return
        finally:
            os.close(self._marker)
        if self._address.linger_millis == 0:
            _await_stop(self._directory, self._address)


def join(
    directory: Path, arguments: Sequence[str], log_in: Callable[[Address], T]
) -> tuple[T, Lease]:
    """Log in to the directory's server, which is started with ``arguments`` if none runs."""
    directory.mkdir(parents=True, exist_ok=True)
    turn = os.open(directory, os.O_RDONLY)
    try:
        fcntl.flock(turn, fcntl.LOCK_EX)
        while True:
            running = find(directory)
            address = running or _start(directory, arguments)
            try:
                return log_in(address), Lease(directory, address)
            except OperationalError:
                if running is None or not _await_stop(directory, address):
                    raise
    finally:
        # Closing alone would leave the lock to a process that was forked meanwhile.
        fcntl.flock(turn, fcntl.LOCK_UN)
        os.close(turn)


def _await_stop(directory: Path, address: Address) -> bool:
    """Return whether the server was stopping, and has now closed its store."""
    began = time.monotonic()
    while find(directory) == address:
        listens = address.socket is None or address.socket.exists()
        if time.monotonic() - began > (_NOTICE_SECONDS if listens else _STOP_SECONDS):
            return False
        time.sleep(_POLL_SECONDS)
    return True


def launcher() -> str:
    """Return the command of ``VARVE_HOME``, or else that of the wheel or on the path."""
    bundled = Path(__file__).with_name("_home")
    home = os.environ.get("VARVE_HOME") or (str(bundled) if bundled.is_dir() else None)
    command = shutil.which("varve", path=os.pathsep.join([f"{home}/bin", home]) if home else None)
    if command is None:
        raise OperationalError(
            f"cannot find the varve command in {home or 'PATH'}; install Varve, "
            "and add its bin directory to PATH or set VARVE_HOME to the installation"
        )
    return command


def _start(directory: Path, arguments: Sequence[str]) -> Address:
    # In a session of its own, the server outlives a Ctrl-C that ends one of its clients.
    with tempfile.TemporaryFile() as output:
        process = subprocess.Popen(
            [launcher(), *arguments],
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=output,
            start_new_session=True,
        )
        try:
            deadline = time.monotonic() + _START_SECONDS
            while not find(directory) and process.poll() is None and time.monotonic() < deadline:
                time.sleep(_POLL_SECONDS)
            if address := find(directory):
                return address
            output.seek(0)
            reason = output.read().decode(errors="replace").strip() or "it did not answer"
            if process.returncode == _EXIT_LOCKED:
                reason += "\nTo share a store, run 'varve serve' with --pg-port or --pg-socket-dir."
            raise OperationalError(f"cannot start a server for {directory}: {reason}")
        except BaseException:
            process.terminate()
            raise
        finally:
            threading.Thread(target=process.wait, name="varve-server", daemon=True).start()
