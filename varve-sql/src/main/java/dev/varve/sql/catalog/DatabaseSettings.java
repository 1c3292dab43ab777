package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A database: a set of schemas that only its own sessions see. Roles belong to all databases.
///
/// A store starts with the *main* database, which has the names in [#MAIN_NAMES].
///
/// @param values the settings that `ALTER DATABASE` gives to new sessions, by name
/// @param rolesMustExist in the main database, whether a connection in process can no longer make
///   an unknown user an administrator
/// @param system in the main database, the values of `ALTER SYSTEM`
public record DatabaseSettings(
    int id,
    String name,
    Map<String, String> values,
    boolean rolesMustExist,
    Map<String, String> system)
    implements Definition {
  /// The id of the main database, whose entry may be missing.
  public static final int ID = -4;

  /// The main database without that entry.
  public static final DatabaseSettings NONE = new DatabaseSettings(ID, Parser.DATABASE);

  /// The names of the main database: its own, the one to which tools connect for maintenance, and
  /// the one that clients derive from the first user.
  public static final Set<String> MAIN_NAMES = Set.of(Parser.DATABASE, "postgres", Role.DEFAULT);

  /// The names of the empty templates.
  public static final Set<String> TEMPLATES = Set.of("template0", "template1");

  /// Creates a database without settings.
  public DatabaseSettings(int id, String name) {
    this(id, name, Map.of(), false, Map.of());
  }

  static Catalog.Key key(String name) {
    return new Catalog.Key(Namespace.ROOT, true, "\0database " + name);
  }

  /// Returns the definition in a database's entry.
  public static DatabaseSettings of(Entry entry) {
    return (DatabaseSettings) entry.definition();
  }

  /// Returns the entry of a database, which has its owner and privileges, or throws.
  public static Entry entry(Catalog catalog, int id) {
    Entry entry = catalog.find(id);
    if (entry == null && id != ID) {
      throw new SqlException(SqlState.INVALID_CATALOG_NAME, "the session's database was dropped");
    }
    return entry != null ? entry : NONE.entry();
  }

  /// Returns the database that `CREATE DATABASE` has given this name, or null.
  public static @Nullable Entry created(Catalog catalog, String name) {
    return name.equals(Parser.DATABASE) ? null : catalog.find(key(name));
  }

  /// Returns the database that a name selects, or throws.
  public static Entry selected(Catalog catalog, String name) {
    Entry entry = created(catalog, name);
    if (entry == null && !MAIN_NAMES.contains(name)) {
      throw missing(name);
    }
    return entry != null ? entry : entry(catalog, ID);
  }

  /// Returns whether a name is that of a database or a built-in template.
  public static boolean exists(Catalog catalog, String name) {
    return MAIN_NAMES.contains(name) || TEMPLATES.contains(name) || created(catalog, name) != null;
  }

  /// Returns whether the main database has no objects but the schema `public`.
  public static boolean isMainEmpty(Catalog catalog) {
    return new Schema(catalog, SearchPath.PUBLIC)
        .entries().stream().allMatch(entry -> entry.id() == Namespace.PUBLIC.id());
  }

  /// Returns the error for a name that no database has.
  public static SqlException missing(String name) {
    return new SqlException(
            SqlState.INVALID_CATALOG_NAME, "database " + Names.quote(name) + " does not exist")
        .withHint(
            TEMPLATES.contains(name)
                ? "Use the main database, varve."
                : "Use the main database, varve, or run CREATE DATABASE %s there."
                    .formatted(Parser.quote(name)));
  }

  /// Returns all databases.
  public static List<Entry> all(Catalog catalog) {
    List<Entry> all = new ArrayList<>(catalog.entries());
    all.removeIf(entry -> entry.kind() != EntryKind.DATABASE || entry.id() == ID);
    all.addFirst(entry(catalog, ID));
    return all;
  }

  /// Returns a copy with other settings.
  public DatabaseSettings with(Map<String, String> changed) {
    return new DatabaseSettings(id, name, changed, rolesMustExist, system);
  }

  /// Returns a copy with other values of `ALTER SYSTEM`.
  public DatabaseSettings withSystem(Map<String, String> changed) {
    return new DatabaseSettings(id, name, values, rolesMustExist, changed);
  }

  /// Returns the main database.
  public static DatabaseSettings main(Catalog catalog) {
    return of(entry(catalog, ID));
  }

  /// Returns the values of `ALTER SYSTEM`.
  public static Map<String, String> ofSystem(Catalog catalog) {
    return main(catalog).system;
  }

  /// Returns a copy with another name.
  public DatabaseSettings named(String newName) {
    return new DatabaseSettings(id, newName, values, rolesMustExist, system);
  }

  /// Returns a copy in which [#rolesMustExist].
  public DatabaseSettings requiringRoles() {
    return new DatabaseSettings(id, name, values, true, system);
  }

  /// Returns a new entry for the database.
  public Entry entry() {
    return new Entry(this, Namespace.ROOT);
  }

  @Override
  public EntryKind kind() {
    return EntryKind.DATABASE;
  }

  void write(TaggedRecord.Writer out) {
    out.records(
            1, values.entrySet(), (o, each) -> o.text(1, each.getKey()).text(2, each.getValue()))
        .number(3, storedId(id))
        .text(4, id == ID ? null : name)
        .records(
            6, system.entrySet(), (o, each) -> o.text(1, each.getKey()).text(2, each.getValue()))
        .flag(TaggedRecord.IGNORABLE, rolesMustExist);
  }

  private static Map<String, String> readValues(TaggedRecord.Reader in, int tag) {
    Map<String, String> values = new TreeMap<>();
    in.records(tag, each -> Map.entry(each.text(1), each.text(2)))
        .forEach(each -> values.put(each.getKey(), each.getValue()));
    return values;
  }

  static DatabaseSettings read(TaggedRecord.Reader in) {
    return new DatabaseSettings(
        readId(in, 3),
        requireNonNullElse(in.optionalText(4), Parser.DATABASE),
        readValues(in, 1),
        in.flag(TaggedRecord.IGNORABLE),
        readValues(in, 6));
  }

  /// Reads a database's id, which is absent for the main one.
  static int readId(TaggedRecord.Reader in, int tag) {
    int id = in.integer(tag);
    return id == 0 ? ID : id;
  }

  /// Returns the number that [#readId] reads.
  static int storedId(int id) {
    return id == ID ? 0 : id;
  }
}
