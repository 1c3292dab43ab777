package dev.varve.sync;

import static dev.varve.sync.Statements.literal;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Rights;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.row.IndexRange;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The base's schema `varve_sync`: who may send and receive what, and how far each device has got.
record Registry(Statements statements) {
  static final String SCHEMA = "varve_sync";

  /// The group of users with grants. A membership ends with its user, so a later user of the same
  /// name inherits no grant.
  private static final String GROUP = SCHEMA;

  private static final List<String> DEFINITION =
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

  /// What protocol 2 adds to a schema of release 0.2.0.
  private static final List<String> UPGRADE =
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

  /// What protocol 3 adds.
  private static final String WRITERS =
"""
CREATE TABLE varve_sync.writers_v1 (device text, table_name text, history bigint NOT NULL,
  stores bytea NOT NULL, PRIMARY KEY (device, table_name))\
""";

  /// What protocol 4 adds.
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

  /// A grant with a pattern creates no table in a database that has this many.
  private static final int TABLES_MAX = 10_000;

  /// Returns one of the schema's tables.
  static Table table(StatementContext context, String name) {
    Schema schema = context.schema();
    Table table = schema.unchecked().table(new Name(SCHEMA, name, -1));
    Entry entry = schema.entry(table.id());
    String owner = entry.grants().owner();
    if (owner != null && !context.rights().isSuperuser(owner)) {
      throw new SqlException(
          SqlState.INSUFFICIENT_PRIVILEGE, "the schema varve_sync must belong to an administrator");
    }
    return table;
  }

  /// Creates what the schema lacks. The caller is an administrator, or has a grant.
  void install() {
    OwnObjects objects = new OwnObjects(statements::schema, statements::administer);
    if (!isInstalled()) {
      DEFINITION.forEach(objects::define);
    }
    if (Statements.find(statements.schema(), SCHEMA, "sources_v1") == null) {
      var _ = statements.run(context -> table(context, "grants"));
      UPGRADE.forEach(objects::define);
    }
    if (Statements.find(statements.schema(), SCHEMA, "writers_v1") == null) {
      var _ = statements.run(context -> table(context, "grants"));
      objects.define(WRITERS);
    }
    if (Statements.find(statements.schema(), SCHEMA, TableNotes.TABLE) == null) {
      var _ = statements.run(context -> table(context, "grants"));
      NOTES.forEach(objects::define);
    }
    if (Statements.find(statements.schema(), SCHEMA, RetiredRows.TABLE) == null) {
      var _ = statements.run(context -> table(context, "grants"));
      objects.define(RETIRED);
    }
  }

  private boolean isInstalled() {
    return statements.schema().findNamespace(SCHEMA) != null;
  }

  /// Throws unless the caller may send a table as a device.
  void authorize(Shape shape) {
    StatementContext caller = statements.caller();
    requireOrdinary(shape.schema());
    if (caller.caller().isAdministrator()) {
      return;
    }
    String user = caller.caller().user();
    Object[] key = {user, shape.device(), shape.name()};
    if (!isInstalled()
        || !isMember(caller.rights(), user)
        || (statements.run(c -> c.get(table(c, "grants"), key, new int[0]) == null)
            && !isGrantedByPattern(user, shape))) {
      throw new SqlException(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "user %s may not sync %s as the device %s; an administrator of the base can run SELECT sync_grant(%s)"
              .formatted(
                  Names.quote(user),
                  shape.name(),
                  Names.quote(shape.device()),
                  String.join(
                      ", ", List.of(quoted(user), quoted(shape.device()), quoted(shape.name())))));
    }
  }

  private boolean isGrantedByPattern(String user, Shape shape) {
    Schema schema = statements.schema();
    return patterns(grants(user, shape.device())).stream()
            .anyMatch(each -> each.matches(shape.schema(), shape.table()))
        && (Statements.find(schema, shape.schema(), shape.table()) != null
            || schema.tables().size() < TABLES_MAX);
  }

  private static List<TablePattern> patterns(Set<String> grants) {
    return grants.stream()
        .filter(each -> each.contains("*"))
        .map(TablePattern::parse)
        .filter(Objects::nonNull)
        .toList();
  }

  private Set<String> grants(String user, String device) {
    return tableNames("grants", user, user, device);
  }

  /// Reads a user's rows of `grants` or `publications` under a prefix of the key.
  private Set<String> tableNames(String name, String user, Object... prefix) {
    return statements.run(context -> {
      Table table = table(context, name);
      Set<String> names = new HashSet<>();
      try (RowCursor rows =
          context.scan(
              table,
              requireNonNull(table.primaryKey()),
              new IndexRange(prefix, null, false, null, false),
              false,
              new int[] {0, 2})) {
        while (rows.next()) {
          @Nullable Object[] row = rows.row();
          if (user.equals(row[0])) {
            names.add(String.valueOf(row[1]));
          }
        }
      }
      return names;
    });
  }

  /// Returns a test for the tables that the caller may send or receive as a device. Throws if there
  /// are none.
  Predicate<String> tablesOf(String device) {
    StatementContext caller = statements.caller();
    String user = caller.caller().user();
    if (caller.caller().isAdministrator()) {
      return _ -> true;
    }
    Set<String> names = new HashSet<>();
    if (isInstalled() && isMember(caller.rights(), user)) {
      install();
      names.addAll(grants(user, device));
      names.addAll(tableNames("publications", user, device));
    }
    if (names.isEmpty()) {
      throw new SqlException(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "user " + Names.quote(user) + " may not sync as the device " + Names.quote(device));
    }
    List<TablePattern> patterns = patterns(names);
    return table -> {
      if (names.contains(table)) {
        return true;
      }
      Name name = Name.parse(table);
      return patterns.stream()
          .anyMatch(each ->
              each.matches(Objects.requireNonNullElse(name.schema(), "public"), name.text()));
    };
  }

  static String quoted(String text) {
    return "'" + text.replace("'", "''") + "'";
  }

  static boolean isMember(Rights rights, String user) {
    return rights.groups(user, _ -> true).contains(GROUP);
  }

  static void requireOrdinary(String schema) {
    if (schema.equals(SCHEMA) || schema.startsWith("pg_") || schema.equals("information_schema")) {
      throw new SqlException(
          SqlState.RESERVED_NAME,
          "tables in the schema " + Names.quote(schema) + " cannot be synced");
    }
  }

  /// Lets a user send tables as a device, and returns their number.
  long grant(String user, String device, List<String> tables) {
    enrol(user);
    Shape.requireDeviceName(device);
    for (String table : tables) {
      statements.administer(
          "INSERT INTO varve_sync.grants VALUES (%s, %s, %s) ON CONFLICT DO NOTHING"
              .formatted(literal(user), literal(device), literal(normalized(table))));
    }
    return tables.size();
  }

  /// Adds a user to the group. Throws unless the caller is an administrator.
  void enrol(String user) {
    Rights rights = requireAdministrator();
    var _ = rights.require(user);
    install();
    // Another user's table could have a trigger, which would run as an administrator.
    var _ =
        statements.run(
            context -> List.of(table(context, "grants"), table(context, "publications")));
    Rights latest = new Rights(statements.schema().catalog(), rights.caller());
    if (!isMember(latest, user)) {
      if (latest.find(GROUP) == null) {
        statements.administer("CREATE ROLE " + GROUP);
      }
      statements.administer("DELETE FROM varve_sync.grants WHERE user_name = " + literal(user));
      statements.administer(
          "DELETE FROM varve_sync.publications WHERE user_name = " + literal(user));
      statements.administer("GRANT " + GROUP + " TO " + Statements.name(user));
    }
  }

  private String normalized(String table) {
    TablePattern pattern = TablePattern.parse(table);
    if (pattern != null) {
      requireOrdinary(pattern.schema());
      return pattern.toString();
    }
    Name name = statements.schema().typedName(table);
    String schema = name.schema() == null ? "public" : name.schema();
    requireOrdinary(schema);
    return Shape.name(schema, name.text());
  }

  private Rights requireAdministrator() {
    StatementContext caller = statements.caller();
    if (!caller.caller().isAdministrator()) {
      throw new SqlException(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "permission denied: only an administrator may allow sync");
    }
    return caller.rights();
  }
}
