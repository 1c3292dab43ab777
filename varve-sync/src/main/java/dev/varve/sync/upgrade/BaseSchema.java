package dev.varve.sync.upgrade;

import dev.varve.sql.catalog.Schema;
import dev.varve.sync.protocol.SqlNames;
import java.util.List;

/// The steps that make a base's schema `varve_sync`. A new base runs all of them, and one of an
/// earlier release those that it lacks. They run in the transaction of the first message or grant,
/// so a power cut leaves all or none, and a cluster replicates them.
public final class BaseSchema {
  private static final List<String> POSITIONS =
      List.of(
          "CREATE SCHEMA varve_sync",
          """
          CREATE TABLE varve_sync.grants (user_name text, device text, table_name text,
            PRIMARY KEY (user_name, device, table_name))\
          """,
          """
          CREATE TABLE varve_sync.positions_v1 (device text, table_name text,
            table_id bigint NOT NULL, stream bigint NOT NULL, session bigint NOT NULL,
            batches bigint NOT NULL, token bigint NOT NULL, newest bigint NOT NULL,
            received bigint NOT NULL, pending bigint NOT NULL, lost bigint NOT NULL,
            bytes bigint NOT NULL, last_contact timestamptz NOT NULL, complete_at timestamptz,
            PRIMARY KEY (device, table_name))\
          """,
          """
          CREATE TABLE varve_sync.places_v1 (device text, table_name text, block bigint,
            first_time bigint NOT NULL, last_time bigint NOT NULL, absent bytea NOT NULL,
            PRIMARY KEY (device, table_name, block))\
          """,
          """
          CREATE TABLE varve_sync.moves_v1 (device text, table_name text, sync_id bigint,
            first_time bigint, present_time bigint NOT NULL,
            PRIMARY KEY (device, table_name, sync_id, first_time))\
          """,
          """
          CREATE VIEW varve_sync.status AS
            SELECT device, table_name, received, pending, lost, bytes, last_contact,
              now() - complete_at AS lag FROM varve_sync.positions_v1\
          """,
          "GRANT USAGE ON SCHEMA varve_sync TO pg_monitor",
          "GRANT SELECT ON varve_sync.status TO pg_monitor");

  private static final List<String> SOURCES =
      List.of(
          """
          CREATE TABLE varve_sync.sources_v1 (device text, table_name text,
            origin bigint NOT NULL, generation bigint NOT NULL, history bigint NOT NULL,
            PRIMARY KEY (device, table_name))\
          """,
          """
          CREATE TABLE varve_sync.rejected_v1 (device text, table_name text, id bigint,
            action bigint NOT NULL, sync_id bigint NOT NULL, first_time bigint,
            names text[] NOT NULL, texts text[] NOT NULL, code text NOT NULL, error text NOT NULL,
            rejected_at timestamptz NOT NULL, PRIMARY KEY (device, table_name, id))\
          """,
          """
          CREATE VIEW varve_sync.rejected AS
            SELECT device, table_name, action <> 0 AS deletion, names, texts,
              code, error, rejected_at FROM varve_sync.rejected_v1\
          """,
          """
          CREATE TABLE varve_sync.publications (user_name text NOT NULL, device text,
            table_name text, condition text NOT NULL, meaning text NOT NULL, rejected bigint,
            last_contact timestamptz, complete_at timestamptz, PRIMARY KEY (device, table_name))\
          """,
          """
          CREATE VIEW varve_sync.deliveries AS
            SELECT device, table_name, rejected, last_contact, now() - complete_at AS lag
              FROM varve_sync.publications\
          """,
          "GRANT SELECT ON varve_sync.deliveries TO pg_monitor");

  private static final String WRITERS =
"""
CREATE TABLE varve_sync.writers_v1 (device text, table_name text, history bigint NOT NULL,
  stores bytea NOT NULL, PRIMARY KEY (device, table_name))\
""";

  private static final List<String> NOTES =
      List.of(
          """
          CREATE TABLE varve_sync.notes_v1 (device text, table_name text, error text NOT NULL,
            first_times timestamptz[] NOT NULL, last_times timestamptz[] NOT NULL,
            last_contact timestamptz NOT NULL, PRIMARY KEY (device, table_name))\
          """,
          """
          CREATE TABLE varve_sync.parts_v1 (device text, table_name text, number bigint,
            bytes bytea NOT NULL, PRIMARY KEY (device, table_name, number))\
          """,
          """
          CREATE OR REPLACE VIEW varve_sync.status AS SELECT device, table_name,
            coalesce(received, 0) AS received, coalesce(pending, 0) AS pending, coalesce(lost, 0) AS lost,
            coalesce(bytes, 0) AS bytes, greatest(p.last_contact, n.last_contact) AS last_contact,
            now() - complete_at AS lag, nullif(error, '') AS error
          FROM varve_sync.positions_v1 p FULL JOIN varve_sync.notes_v1 n USING (device, table_name)\
          """,
          """
          CREATE VIEW varve_sync.pins AS SELECT device, table_name, first_time, last_time
          FROM varve_sync.notes_v1, unnest(first_times, last_times) AS pin (first_time, last_time)\
          """,
          """
          CREATE OR REPLACE VIEW varve_sync.rejected AS SELECT device, table_name,
            action IN (1, 2) AS deletion, names, texts, code, error, rejected_at FROM varve_sync.rejected_v1\
          """,
          "GRANT SELECT ON varve_sync.pins TO pg_monitor");

  private static final String RETIRED =
"""
CREATE TABLE varve_sync.retired_v1 (device text, table_name text, id bigint,
        generation bigint NOT NULL, PRIMARY KEY (device, table_name, id))\
""";

  /// @param table one that the step creates, which shows that it has run
  private record Step(String table, List<String> statements) {}

  /// Steps are only appended. Release 0.2.0 has step 1, 0.3.0 step 2, and 0.4.0 steps 3 and 4.
  private static final List<Step> STEPS =
      List.of(
          new Step("grants", POSITIONS),
          new Step("sources_v1", SOURCES),
          new Step("writers_v1", List.of(WRITERS)),
          new Step("notes_v1", NOTES),
          new Step("retired_v1", List.of(RETIRED)));

  private BaseSchema() {}

  /// Returns the statements of the steps that a database has not run.
  public static List<String> missing(Schema schema) {
    return STEPS.stream()
        .filter(step -> SqlNames.find(schema, SqlNames.OWN_SCHEMA, step.table) == null)
        .flatMap(step -> step.statements.stream())
        .toList();
  }
}
