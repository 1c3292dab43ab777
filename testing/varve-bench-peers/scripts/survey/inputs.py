"""inputs.py ROWS SEED: writes the same rows in several formats into the working directory."""

import csv
import json
import random
import sqlite3
import struct
import sys
import zipfile
from datetime import datetime, timedelta
from pathlib import Path

NAMES = ("id", "site", "seen", "price", "x", "y", "note")
Row = tuple[int, int, str, float, float, float, str]


def generate(count: int, chance: random.Random) -> list[Row]:
    words = [chance.randbytes(3).hex() + "s" for _ in range(500)]
    return [
        (
            i,
            chance.randrange(1000),
            str(datetime(2026, 1, 1) + timedelta(seconds=7 * i)),
            chance.randrange(100_000) / 100,
            round(chance.uniform(-180, 180), 6),
            round(chance.uniform(-80, 80), 6),
            " ".join(chance.sample(words, 4)),
        )
        for i in range(count)
    ]


def write_text(rows: list[Row]) -> None:
    with open("in.csv", "w", newline="") as out:
        csv.writer(out, lineterminator="\n").writerows([NAMES, *rows])
    objects = [dict(zip(NAMES, row, strict=True)) for row in rows]
    Path("in.jsonl").write_text("".join(json.dumps(each) + "\n" for each in objects))
    features = [
        {
            "type": "Feature",
            "geometry": {"type": "Point", "coordinates": row[4:6]},
            "properties": each,
        }
        for row, each in zip(rows, objects, strict=True)
    ]
    Path("in.geojson").write_text(json.dumps({"type": "FeatureCollection", "features": features}))
    lines = (
        f"heat,site=s{row[1] % 20} x={row[4]},y={row[5]} {1767225600 + row[0]}\n" for row in rows
    )
    Path("in.lines").write_text("".join(lines))
    with open("in.resp", "w", newline="") as out:
        for row in rows:
            for words in (
                ("SET", f"k{row[0]}", row[6]),
                ("HSET", f"h{row[1]}", str(row[0]), row[2]),
            ):
                out.write(f"*{len(words)}\r\n" + "".join(f"${len(w)}\r\n{w}\r\n" for w in words))


def write_sqlite(rows: list[Row]) -> None:
    with sqlite3.connect("in.sqlite") as db:
        columns = (
            "id INTEGER PRIMARY KEY, site INT, seen TEXT, price REAL, x REAL, y REAL, note TEXT"
        )
        db.execute(f"CREATE TABLE t ({columns})")
        db.executemany("INSERT INTO t VALUES (?, ?, ?, ?, ?, ?, ?)", rows)


def write_workbook(rows: list[Row]) -> None:
    schemas = "http://schemas.openxmlformats.org"
    main, links = (
        f"{schemas}/spreadsheetml/2006/main",
        f"{schemas}/officeDocument/2006/relationships",
    )

    def cell(value: object) -> str:
        text = isinstance(value, str)
        return f'<c t="inlineStr"><is><t>{value}</t></is></c>' if text else f"<c><v>{value}</v></c>"

    def link(kind: str, target: str) -> str:
        entry = f'<Relationship Id="r1" Type="{links}/{kind}" Target="{target}"/>'
        return (
            f'<Relationships xmlns="{schemas}/package/2006/relationships">{entry}</Relationships>'
        )

    data = "".join(f"<row>{''.join(map(cell, row))}</row>" for row in [NAMES, *rows])
    sheets = '<sheets><sheet name="t" sheetId="1" r:id="r1"/></sheets>'
    with zipfile.ZipFile("in.xlsx", "w", zipfile.ZIP_DEFLATED) as book:
        book.writestr(
            "[Content_Types].xml", f'<Types xmlns="{schemas}/package/2006/content-types"/>'
        )
        book.writestr("_rels/.rels", link("officeDocument", "xl/workbook.xml"))
        book.writestr("xl/_rels/workbook.xml.rels", link("worksheet", "t.xml"))
        book.writestr(
            "xl/workbook.xml", f'<workbook xmlns="{main}" xmlns:r="{links}">{sheets}</workbook>'
        )
        book.writestr(
            "xl/t.xml", f'<worksheet xmlns="{main}"><sheetData>{data}</sheetData></worksheet>'
        )


def write_recording(rows: list[Row]) -> None:
    """Writes an MCAP file without chunks, with one topic of JSON messages."""

    def text(value: str) -> bytes:
        return struct.pack("<I", len(value)) + value.encode()

    records = [
        (1, text("") + text("")),
        (4, struct.pack("<HH", 1, 0) + text("/t") + text("json") + bytes(4)),
    ]
    for row in rows:
        time = (1767225600_000 + row[0]) * 1_000_000
        message = json.dumps({"site": row[1], "x": row[4], "y": row[5]}).encode()
        records.append((5, struct.pack("<HIQQ", 1, row[0], time, time) + message))
    records += [(15, bytes(4)), (2, bytes(20))]
    body = b"".join(struct.pack("<BQ", kind, len(data)) + data for kind, data in records)
    Path("in.mcap").write_bytes(b"\x89MCAP0\r\n" + body + b"\x89MCAP0\r\n")


generated = generate(int(sys.argv[1]), random.Random(sys.argv[2]))
for write in (write_text, write_sqlite, write_workbook, write_recording):
    write(generated)
