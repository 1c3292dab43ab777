"""SQL through the PostgreSQL protocol. Usage: python3 postgres_client.py [PORT]"""

import sys

import psycopg

port = int(sys.argv[1]) if len(sys.argv) > 1 else 5432

with psycopg.connect(host="127.0.0.1", port=port, user="default", dbname="varve") as db:
    db.execute("CREATE TABLE IF NOT EXISTS heat (joint TEXT, degrees DOUBLE PRECISION)")
    db.cursor().executemany(
        "INSERT INTO heat VALUES (%s, %s)", [("knee", 41.0), ("knee", 44.0), ("hip", 38.5)]
    )
    query = "SELECT joint, avg(degrees) FROM heat GROUP BY joint HAVING max(degrees) > %s"
    print("hot:", db.execute(query, [40]).fetchall())
