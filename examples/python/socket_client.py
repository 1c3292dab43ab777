"""Both protocols on Unix sockets. Usage: python3 socket_client.py SOCKET DIRECTORY [PORT]"""

import os
import sys

import psycopg
import redis

socket, directory = sys.argv[1:3]
port = int(sys.argv[3]) if len(sys.argv) > 3 else 5432
password = os.environ.get("VARVE_PASSWORD")

keys = redis.Redis(unix_socket_path=socket, password=password, decode_responses=True)
keys.set("mode", "patrol")

# The host must be an absolute path. The port only selects the socket's name.
with psycopg.connect(
    host=os.path.abspath(directory), port=port, user="default", password=password, dbname="varve"
) as db:
    db.execute("CREATE TABLE IF NOT EXISTS event (at TIMESTAMPTZ DEFAULT now(), mode TEXT)")
    db.execute("INSERT INTO event (mode) VALUES (%s)", [keys.get("mode")])
    print("latest:", db.execute("SELECT mode FROM event ORDER BY at DESC LIMIT 1").fetchone())
