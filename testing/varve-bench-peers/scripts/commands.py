"""Prints the server CPU time per command for each Redis command family, at two sizes.

Usage: commands.py PORT... for scratch servers on this Linux machine, which it empties. The ratio
compares the first server with the last. MATCH selects cases by a regular expression.
"""

import os
import random
import re
import socket
import statistics
import sys
import time
from collections.abc import Iterator
from pathlib import Path

SIZES = (1_000, 100_000)
PIPELINE = 100
ROUNDS = int(os.environ.get("ROUNDS", "3"))
WARM_UP = int(os.environ.get("WARM_UP", "4"))
ROUND_MICROS = 1000 * int(os.environ.get("ROUND_MILLIS", "200"))
EXPIRY = "expiry of all keys"
JSON = "one array of numbers"

# For each family: the commands that add element {i}, and the cases. In a case, {n} is the size,
# {r} and {s} are random below it, {i} counts up from it, and {v} has 100 bytes.
FAMILIES: list[tuple[str, list[str]]] = [
    ("SET k{i} {v}", [
        "GET k{r}", "SET k{r} {v}", "INCR c{r}", "EXPIRE k{r} 9{i}; TTL k{r}",
        "DEL k{r}; SET k{r} {v}", "SCAN 0 COUNT 10", "RANDOMKEY", "KEYS none*",
        "MULTI; GET k{r}; SET k{s} {v}; EXEC", "EVAL return(redis.call('GET',KEYS[1])) 1 k{r}",
        "PUBLISH channel {v}", "INFO", EXPIRY]),
    ("APPEND b 0123456789", [
        "STRLEN b", "GETRANGE b 5000 5009", "SETRANGE b {r} {s}", "GETBIT b {r}",
        "SETBIT b {r} 1; SETBIT b {s} 0", "BITCOUNT b", "BITOP XOR x b b", "APPEND b {r}"]),
    ("PFADD p {i}", ["PFADD p {r}", "PFCOUNT p", "PFMERGE q p", "PFADD p {i}"]),
    ("HSET h f{i} {i}", [
        "HGET h f{r}", "HSET h f{r} {s}", "HSCAN h 0", "HGETALL h", "HDEL h f{r}; HSET h f{r} 1",
        "HEXPIRE h 9{i} FIELDS 1 f{r}"]),
    ("RPUSH l {v}", ["LINDEX l {r}", "LRANGE l 500 509", "LSET l {r} {v}", "LPUSH l {v}; RPOP l"]),
    ("SADD s m{i}; SADD t m{i}0", [
        "SISMEMBER s m{r}", "SRANDMEMBER s", "SINTERCARD 2 s t", "SPOP s; SADD s m{i}"]),
    ("ZADD z {r} m{i}", [
        "ZSCORE z m{r}", "ZADD z {s} m{r}", "ZRANK z m{r}", "ZRANGE z {r} +inf BYSCORE LIMIT 0 10",
        "ZADD z {i} m{i}; ZPOPMIN z"]),
    ("GEOADD g 10.{r} 50.{s} m{i}", [
        "GEOADD g 10.{r} 50.{s} m{r}", "GEOSEARCH g FROMMEMBER m{r} BYRADIUS 200 m"]),
    ("XADD x {i}-1 f {v}", [
        "XRANGE x {r} + COUNT 10", "XADD x MAXLEN {n} {i}-1 f {v}",
        "XADD x MAXLEN {n} {i}-1 f {v}; XREADGROUP GROUP g c STREAMS x >; XACK x g {i}-1"]),
    (JSON, ["JSON.GET j $[{r}]", "JSON.NUMINCRBY j $[{r}] 1"]),
]


def encode(command: str) -> bytes:
    words = command.split()
    return (f"*{len(words)}\r\n" + "".join(f"${len(w)}\r\n{w}\r\n" for w in words)).encode()


class Server:
    END = encode("ECHO end-of-pipeline")

    def __init__(self, port: str) -> None:
        self.socket = socket.create_connection(("127.0.0.1", int(port)))
        pid = self.run("INFO server").split(b"process_id:")[1].split()[0]
        self.threads = Path(f"/proc/{int(pid)}/task")
        self.nanos: dict[str, int] = {}
        self.size = self.count = 0
        self.has_json = b"json.get" in self.run("COMMAND INFO json.get").lower()

    def run(self, *commands: str) -> bytes:
        self.socket.sendall(b"".join(map(encode, commands)) + self.END)
        replies = bytearray(b"\n")
        while not replies.endswith(b"end-of-pipeline\r\n"):
            replies += self.socket.recv(1 << 18) or sys.exit("the server closed the connection")
        if error := re.search(rb"\n-[A-Z].*", replies):
            sys.exit(f"{commands[0]}: {error[0].decode()}")
        return bytes(replies[1:])

    def cpu_micros(self) -> float:
        """Returns the CPU time of all threads but those of the JIT compiler."""
        for thread in self.threads.iterdir():
            try:
                if "Compiler" not in (thread / "comm").read_text():
                    self.nanos[thread.name] = int((thread / "schedstat").read_text().split()[0])
            except OSError:  # The thread has ended.
                continue
        return sum(self.nanos.values()) / 1000

    def expand(self, case: str, times: int) -> Iterator[str]:
        for _ in range(times):
            r, s = int(random.random() * self.size), int(random.random() * self.size)
            yield from case.format(n=self.size, i=self.count, r=r, s=s, v="v" * 100).split(";")
            self.count += 1

    def fill(self, element: str, size: int) -> None:
        self.run("FLUSHALL")
        self.size, self.count = size, 0
        if element == JSON and self.has_json:
            self.run(f"JSON.SET j $ [{','.join(map(str, range(size)))}]")
        while element != JSON and self.count < size:
            self.run(*self.expand(element, 1000))

    def measure(self, case: str) -> float:
        if case == EXPIRY:
            return self.measure_expiry()
        if case.startswith("JSON") and not self.has_json:
            return float("nan")
        if "XREADGROUP" in case:
            self.run("XGROUP DESTROY x g", "XGROUP CREATE x g $")
        words = case.count(";") + 1
        began, spent, done = self.cpu_micros(), 0.0, 0
        while spent < ROUND_MICROS:
            # Doubling keeps a slow case short, and reads the clock rarely in a fast one.
            goal = 2 * done + 1
            while done < goal:
                times = min(PIPELINE // words, goal - done)
                self.run(*self.expand(case, times))
                done += times
            spent = self.cpu_micros() - began
        return spent / done / words

    def measure_expiry(self) -> float:
        deadline = time.time() + 1 + self.size / 10_000
        self.fill(f"SET k{{i}} {{v}} PXAT {int(deadline * 1000)}", self.size)
        time.sleep(max(0, deadline - time.time() - 0.05))
        left = int(self.run("DBSIZE").split()[0][1:])
        began = self.cpu_micros()
        while not self.run("DBSIZE").startswith(b":0"):
            time.sleep(0.1)
        return (self.cpu_micros() - began) / left if left == self.size else float("nan")


def compare(servers: list[Server], case: str) -> str:
    """Measures the servers in turn. The first rounds warm them up."""
    rounds = [[server.measure(case) for server in servers] for _ in range(WARM_UP + ROUNDS)]
    costs = [statistics.median(each) for each in zip(*rounds[WARM_UP:])]
    return "".join(f" {cost:,.1f} |" for cost in [*costs, costs[0] / costs[-1]]).replace("nan", "")


def main(ports: list[str]) -> None:
    random.seed(1)
    servers = [Server(port) for port in ports]
    columns = [f"{size:,}: {name}" for size in SIZES for name in [*ports, "ratio"]]
    print(f"| µs per command | {' | '.join(columns)} |\n|---|{'--:|' * len(columns)}")
    for element, cases in FAMILIES:
        rows = {c: f"| `{c}` |" for c in cases if re.search(os.environ.get("MATCH", ""), c)}
        for size in SIZES if rows else ():
            for server in servers:
                server.fill(element, size)
            for case in rows:
                rows[case] += compare(servers, case)
        for row in rows.values():
            print(row, flush=True)


if __name__ == "__main__":
    main(sys.argv[1:] or sys.exit(__doc__))
