"""Prints a psql script that inserts the rows from FIRST to before END, 100 in each transaction.

Usage: rows.py FIRST END ROW_BYTES CUSTOMERS
"""

import base64
import hashlib
import random
import sys

FIXED_BYTES = 32

first, end, row_bytes, customers = map(int, sys.argv[1:])
source = random.Random(first)
for start in range(first, end, 100):
    lines = ["COPY orders FROM STDIN;"]
    for n in range(start, min(end, start + 100)):
        key = hashlib.md5(b"%d" % n).hexdigest()
        body = base64.b64encode(source.randbytes((row_bytes - FIXED_BYTES) * 3 // 4)).decode()
        lines.append(f"{key}\t{source.randrange(customers)}\t{n}\t0\t{body}")
    print(*lines, "\\.", sep="\n")
