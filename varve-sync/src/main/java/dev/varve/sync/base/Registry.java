package dev.varve.sync.base;

import static dev.varve.sync.protocol.SqlNames.literal;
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
import dev.varve.sync.protocol.Shape;
import dev.varve.sync.protocol.SqlNames;
import dev.varve.sync.tables.OwnObjects;
import dev.varve.sync.tables.Statements;
import dev.varve.sync.tables.TablePattern;
import dev.varve.sync.upgrade.BaseSchema;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The base's schema `varve_sync`: who may send and receive what, and how far each device has got.
record Registry(Statements statements) {
  static final String SCHEMA = SqlNames.OWN_SCHEMA;

  /// The group of users with grants. A membership ends with its user, so a later user of the same
  /// name inherits no grant.
  private static final String GROUP = SCHEMA;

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
    List<String> missing = BaseSchema.missing(statements.schema());
    if (!missing.isEmpty() && isInstalled()) {
      var _ = statements.run(context -> table(context, "grants")); // Checks the owner.
    }
    missing.forEach(new OwnObjects(statements::schema, statements::administer)::define);
  }

  private boolean isInstalled() {
    return statements.schema().findNamespace(SCHEMA) != null;
  }

  /// Throws unless the caller may send a table as a device.
  void authorize(Shape shape) {
    StatementContext caller = statements.caller();
    SqlNames.requireOrdinary(shape.schema());
    if (caller.caller().isAdministrator()) {
      return;
    }
    String user = caller.caller().user();
    Object[] key = {user, shape.device(), shape.name()};
    if (!isInstalled()
        || !isMember(caller.rights(), user)
        || (statements.run(c -> c.reads().get(table(c, "grants"), key, new int[0]) == null)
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
        && (SqlNames.find(schema, shape.schema(), shape.table()) != null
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
          context
              .reads()
              .scan(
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
      statements.administer("GRANT " + GROUP + " TO " + SqlNames.name(user));
    }
  }

  private String normalized(String table) {
    TablePattern pattern = TablePattern.parse(table);
    if (pattern != null) {
      SqlNames.requireOrdinary(pattern.schema());
      return pattern.toString();
    }
    Name name = statements.schema().typedName(table);
    String schema = name.schema() == null ? "public" : name.schema();
    SqlNames.requireOrdinary(schema);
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
