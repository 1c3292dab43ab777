"""Opens each of Varve's interfaces, and its counterpart at the peer, on an empty database."""

import http.client
import os
import subprocess
import sys
from collections.abc import Callable
from contextlib import ExitStack, closing
from dataclasses import dataclass
from pathlib import Path

import processes
import psycopg
from clients import Client, CommandLine, Java, Psycopg, Shell, Workbench, start_up
from processes import JARS, ROOT, VARVE, Programs, url

sys.path.append(str(ROOT / "integrations/python/src"))
os.environ["PATH"] = f"{VARVE.parent}{os.pathsep}{os.environ['PATH']}"
WORKER = ROOT / "testing/varve-bench-peers/src/test/java/dev/varve/sql/jdbc/SurveyWorker.java"

Opener = Callable[[Programs, Path, ExitStack], Client]


@dataclass(frozen=True)
class Interface:
    """`kind` names the suites that it can run."""

    kind: str
    varve: Opener
    peer: Opener


def connect(address: str, stack: ExitStack) -> Client:
    return Psycopg(stack.enter_context(psycopg.connect(address, autocommit=True)))


def postgresql_port(_: Programs, work: Path, stack: ExitStack) -> Client:
    return connect(url(stack.enter_context(processes.varve(work)).postgresql), stack)


def cluster_port(_: Programs, work: Path, stack: ExitStack) -> Client:
    return connect(url(stack.enter_context(processes.cluster(work)).postgresql), stack)


def peer_port(programs: Programs, _: Path, stack: ExitStack) -> Client:
    return connect(programs.new_database(), stack)


def python(_: Programs, work: Path, stack: ExitStack) -> Client:
    import varve

    return Psycopg(stack.enter_context(varve.connect(work / "store", autocommit=True)))


def workbench(_: Programs, work: Path, stack: ExitStack) -> Client:
    port = stack.enter_context(processes.varve(work)).http
    return Workbench(stack.enter_context(closing(http.client.HTTPConnection("127.0.0.1", port))))


def redis_port(_: Programs, work: Path, stack: ExitStack) -> Client:
    port = stack.enter_context(processes.varve(work)).redis
    return CommandLine(VARVE, "-q", f"--server=127.0.0.1:{port}", "sql", "--csv", "--raw")


def command_line(_: Programs, work: Path, __: ExitStack) -> Client:
    command = (VARVE, "-q", "-d", work / "store", "sql", "--csv", "--raw")
    subprocess.run([*command, "CREATE TABLE first (id int)"], check=True, capture_output=True)
    return CommandLine(*command)


def psql(programs: Programs, _: Path, __: ExitStack) -> Client:
    return CommandLine("psql", "-Xq", "--csv", programs.new_database(), "-c")


def java(target: str, programs: Programs, stack: ExitStack) -> Client:
    tools = Path(os.environ["JAVA_HOME"]) / "bin"
    classes = programs.work / "classes"
    if not classes.exists():
        build = [tools / "javac", "-proc:none", "-cp", JARS, "-d", classes, WORKER]
        subprocess.run(build, check=True)
    command = [tools / "java", "--enable-native-access=ALL-UNNAMED", "-cp", f"{classes}:{JARS}"]
    command += ["dev.varve.sql.jdbc.SurveyWorker", target]
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    return Java(stack.enter_context(subprocess.Popen(command, text=True, **pipes)))


def embedded(prefix: str) -> Opener:
    return lambda programs, work, stack: java(f"{prefix}{work}/store", programs, stack)


def peer_jdbc(programs: Programs, _: Path, stack: ExitStack) -> Client:
    address = programs.new_database().replace("default@", "")
    return java(f"jdbc:{address}?user=default", programs, stack)


def shell(work: Path, varve_start: float, **variables: str) -> Client:
    inputs = str(Path(__file__).parent / "inputs.py")
    return Shell(work, {"python": sys.executable, "inputs": inputs, **variables}, varve_start)


def tools(_: Programs, work: Path, stack: ExitStack) -> Client:
    ports = stack.enter_context(processes.varve(work))
    return shell(
        work,
        start_up([VARVE, "version"]),
        varve=str(VARVE),
        url=url(ports.postgresql),
        port=str(ports.redis),
        http=f"http://127.0.0.1:{ports.http}",
    )


def peer_tools(programs: Programs, work: Path, stack: ExitStack) -> Client:
    [port] = processes.free_ports(1)
    command = ["valkey-server", "--bind", "127.0.0.1", "--port", str(port), "--dir", work]
    command += ["--appendonly", "yes", "--appendfsync", "always", "--repl-diskless-sync-delay", "0"]
    stack.enter_context(processes.server(command, work / "valkey.log", "Ready to accept"))
    return shell(work, 0, url=programs.new_database(), port=str(port))


INTERFACES = {
    "Java API": Interface("sql", embedded(""), peer_jdbc),
    "direct JDBC": Interface("sql", embedded("jdbc:varve:"), peer_jdbc),
    "pgJDBC in process": Interface("sql", embedded("jdbc:varve:postgresql:"), peer_jdbc),
    "PostgreSQL port": Interface("sql", postgresql_port, peer_port),
    "Redis port": Interface("sql", redis_port, psql),
    "varve sql": Interface("sql", command_line, psql),
    "Python": Interface("sql", python, peer_port),
    "workbench": Interface("sql", workbench, peer_port),
    "cluster": Interface("cluster", cluster_port, peer_port),
    "tools": Interface("shell", tools, peer_tools),
}
