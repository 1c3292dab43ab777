package dev.varve.compatibility;

import static dev.varve.compatibility.SqlClient.run;

import dev.varve.Varve;
import dev.varve.sql.session.Database;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/// The fixture of views, checks and defaults that rely on rules which only releases up to 0.4.0
/// had. It holds a store, and that release's answers to some queries and changes.
final class LenientDefinitions {
  static final String FILE = "definitions.zip.xz";

  private static final String SCHEMA =
      """
      CREATE FUNCTION twice(bigint) RETURNS bigint LANGUAGE sql IMMUTABLE RETURN 2 * $1;
      CREATE DOMAIN letters AS text CHECK (VALUE ~ '^\\p{L}++\\z');
      CREATE TABLE t (id int PRIMARY KEY, n bigint DEFAULT 5, at timestamp DEFAULT 0 CHECK (at >= 0),
        zoned timestamptz DEFAULT 86400 CHECK (zoned < twice(4102444800)), word letters DEFAULT N'é',
        padded text DEFAULT N'a ', flag boolean DEFAULT 7, bits bit(4) DEFAULT 255,
        raw bytea DEFAULT X'FF00' CHECK (length(raw || X'00') < 5), list float8[] DEFAULT [0.1, 2],
        weight real DEFAULT 0.1, day date DEFAULT '2026-03-29',
        made timestamp GENERATED ALWAYS AS (n) STORED,
        shifted timestamp GENERATED ALWAYS AS ((day AT TIME ZONE INTERVAL '2h') AT TIME ZONE 'UTC') STORED);
      CREATE INDEX ON t ((n::timestamp)) WHERE at < 1000;
      INSERT INTO t (id) VALUES (1), (2);
      INSERT INTO t (id, n, at, weight) VALUES (3, 1780000000, 1780000000, 16777216);
      CREATE VIEW times AS SELECT id, s.n, year(t.n) AS y, at NOT BETWEEN 1 AND 5000 AS outside,
        at IN (0, 7) AS listed, t.n < zoned AS early, time_bucket('1h', t.n) AS bucket,
        (at, id) > (3, 1) AS later, CASE WHEN at > 9 THEN 1 END AS picked
        FROM t JOIN (SELECT id, n::timestamp FROM t) s USING (id) WHERE at < 4102444800;
      CREATE VIEW bytes AS SELECT X'80' AS b, length(X'FF'), get_bit(X'80', 0), length(N'a  ') AS n;
      CREATE VIEW patterns AS SELECT regexp_replace('über alles', '\\p{L}?\\b', '#', 'g') AS marked,
        substring('abc' FROM '(?<first>a|ab)') AS part, 'it''s' ~* 'T''\\h?S'::text AS found,
        regexp_replace('abc', 'a|ab', '#') AS longest;
      CREATE VIEW numbers AS SELECT id, sum(weight) OVER () AS total, list + list + list AS tripled,
        list = [0.1, 2] AS same, exp(-n::float8) AS decay FROM t;
      CREATE VIEW above AS SELECT max(total) + 0.25 AS total FROM numbers, bytes WHERE b = X'80';
      CREATE MATERIALIZED VIEW kept AS SELECT count(*), sum(weight) FROM t WHERE at > 1;
      CREATE FUNCTION recent(timestamp) RETURNS boolean LANGUAGE sql RETURN $1 > 60;
      CREATE EXTENSION citext;
      CREATE TABLE names (code char(3), free text, short varchar(3),
        mail citext CHECK (mail <> 'root'::text));
      INSERT INTO names VALUES ('a', 'b ', NULL, 'Bob');
      CREATE VIEW strings AS SELECT mail = 'BOB'::text AS same, mail IN ('x'::text, 'bob'::text) AS listed,
        coalesce(mail, ''::text) = 'BOB' AS filled, concat(coalesce(code, free), '|') AS trimmed,
        concat(coalesce(short, code), '|') AS padded, ARRAY[code, free]::text AS pair,
        CASE WHEN true THEN free ELSE code END || '|' AS spaced, to_jsonb(names)::text AS whole FROM names;
      CREATE VIEW united AS SELECT code FROM names UNION ALL SELECT trim(free) FROM names;
      ALTER TABLE names ADD secret text DEFAULT 'hidden';
      CREATE ROLE reader;
      GRANT SELECT ON t TO reader;
      ALTER TABLE t ENABLE ROW LEVEL SECURITY;
      CREATE POLICY own ON t USING (at > 60)\
      """;

  static final List<String> QUERIES =
      List.of(
          "SELECT * FROM times ORDER BY id",
          "TABLE bytes",
          "TABLE patterns",
          "SELECT * FROM numbers ORDER BY id",
          "TABLE above",
          "TABLE strings",
          "TABLE united",
          "SELECT id FROM t WHERE recent(at)",
          "SET ROLE reader;\nSELECT id FROM t");

  static final List<String> CHANGES =
      List.of(
          "SET TIME ZONE 'Asia/Tokyo';\nINSERT INTO t (id) VALUES (4) RETURNING *",
          "INSERT INTO t (id, word) VALUES (5, 'a1')",
          "INSERT INTO t (id, at) VALUES (6, '1969-12-31')",
          "INSERT INTO t (id, zoned) VALUES (7, '1971-01-01')",
          "INSERT INTO t (id, raw) VALUES (8, '\\x01020304')",
          "INSERT INTO names (mail) VALUES ('ROOT')",
          "REFRESH MATERIALIZED VIEW kept;\nTABLE kept",
          "ALTER TABLE t RENAME TO u;\nALTER FUNCTION twice RENAME TO doubled;\n"
              + "INSERT INTO u (id) VALUES (9);\nSELECT count(*) FROM times");

  private LenientDefinitions() {}

  static void write(Release release, Path scratch) throws Exception {
    try (Database database = open(scratch)) {
      run(database, SCHEMA);
      Files.write(scratch.resolve("queries.txt"), answers(database, QUERIES));
      try (Database copy = database.openClone()) {
        Files.write(scratch.resolve("changes.txt"), answers(copy, CHANGES));
      }
    }
    release.pack(FILE, scratch);
  }

  static List<String> answers(Database database, List<String> statements) {
    List<String> answers = new ArrayList<>();
    for (String sql : statements) {
      try {
        answers.addAll(run(database, sql));
      } catch (SQLException e) {
        answers.add(e.getSQLState());
      }
    }
    return answers;
  }

  static Database open(Path directory) {
    return Database.owning(Varve.open(directory.resolve("store"), Standalone.OPTIONS));
  }
}
