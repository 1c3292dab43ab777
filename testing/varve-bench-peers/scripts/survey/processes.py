"""Finds the programs, and runs the servers on the loopback interface."""

import os
import shutil
import socket
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[4]
HOME = Path(os.environ["VARVE_HOME"]) if "VARVE_HOME" in os.environ else None
VARVE = HOME / "bin/varve" if HOME else ROOT / "varve"
JARS = (HOME or ROOT / "varve-cli/target") / "lib/*"
START_SECONDS = 120


os.environ["PGOPTIONS"] = "-c client_min_messages=warning"


@dataclass(frozen=True)
class Programs:
    """The survey's directory, and the port of its PostgreSQL server."""

    work: Path
    postgresql_port: int

    def new_database(self) -> str:
        """Replaces PostgreSQL's database with an empty one, and returns its URL."""
        drop, create = "DROP DATABASE IF EXISTS survey WITH (FORCE)", "CREATE DATABASE survey"
        server = url(self.postgresql_port, "postgres")
        subprocess.run(["psql", "-Xq", server, "-c", drop, "-c", create], check=True)
        return url(self.postgresql_port, "survey")


@dataclass(frozen=True)
class Ports:
    redis: int
    postgresql: int
    http: int


def install_caches() -> None:
    """Builds the start-up caches, which the launcher would otherwise do during the measurement."""
    if "VARVE_AOT" not in os.environ:
        for command in (["serve"], ["sql", "--help"], ["version"]):
            variables = os.environ | {"VARVE_AOT": "install"}
            subprocess.run([VARVE, *command], env=variables, check=True, capture_output=True)
        os.environ["VARVE_AOT"] = "installed"


def url(port: int, database: str = "varve") -> str:
    return f"postgresql://default@127.0.0.1:{port}/{database}"


def free_ports(count: int) -> list[int]:
    sockets = [socket.create_server(("127.0.0.1", 0)) for _ in range(count)]
    ports = [each.getsockname()[1] for each in sockets]
    for each in sockets:
        each.close()
    return ports


@contextmanager
def server(
    command: list[str | Path], log: Path, ready: str, user: str | None = None
) -> Iterator[None]:
    """Runs a program from the time at which it has printed `ready`."""
    with log.open("w") as output:
        process = subprocess.Popen(command, stdout=output, stderr=output, user=user, cwd="/")
    try:
        deadline = time.monotonic() + START_SECONDS
        while ready not in log.read_text():
            if process.poll() is not None or time.monotonic() > deadline:
                raise RuntimeError(f"{command[0]} did not start:\n{log.read_text()}")
            time.sleep(0.1)
        yield
    finally:
        process.terminate()
        process.wait()


@contextmanager
def postgresql(work: Path) -> Iterator[int]:
    data = work / "postgresql"
    data.mkdir()
    user = "postgres" if os.geteuid() == 0 else None
    if user:
        work.chmod(0o755)
        shutil.chown(data, user)
    create = ["initdb", "-N", "-A", "trust", "-U", "default", "-E", "UTF8", "--no-locale", data]
    subprocess.run(create, check=True, user=user, cwd="/", stdout=subprocess.DEVNULL)
    [port] = free_ports(1)
    command = ["postgres", "-D", data, "-p", str(port), "-h", "127.0.0.1", "-k", ""]
    command += ["-c", "shared_buffers=1GB", "-c", "max_wal_size=4GB"]
    with server(command, work / "postgresql.log", "ready to accept", user):
        yield port


@contextmanager
def varve(work: Path) -> Iterator[Ports]:
    ports = Ports(*free_ports(3))
    command = [VARVE, "-d", work / "served", "serve", *options(ports)]
    with server(command, work / "varve.log", "PostgreSQL protocol"):
        yield ports


@contextmanager
def cluster(work: Path) -> Iterator[Ports]:
    """Runs a cluster of one node and four shards."""
    *numbers, peer = free_ports(4)
    ports = Ports(*numbers)
    command = [VARVE, "-d", work / "node", "cluster"]
    start = [*command, "init", "--nodes=1", f"--peer-port={peer}", *options(ports)]
    with server(start, work / "varve.log", "leader, online"):
        divide = [*command, "rebalance", "--shards=4", "--wait"]
        subprocess.run(divide, check=True, capture_output=True)
        yield ports


def options(ports: Ports) -> list[str]:
    return [f"--port={ports.redis}", f"--pg-port={ports.postgresql}", f"--http-port={ports.http}"]
