package dev.varve.sync;

import static dev.varve.sync.Statements.literal;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Rights;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;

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
        || statements.run(c -> c.get(table(c, "grants"), key, new int[0]) == null)) {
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
