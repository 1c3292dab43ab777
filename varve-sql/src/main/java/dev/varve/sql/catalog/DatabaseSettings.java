package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.setting.SettingTable;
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
/// A store starts with the *main* database, which any name selects that no other one has or had.
///
/// @param values the settings that `ALTER DATABASE` gives to new sessions, by name
/// @param keepsUtc whether sessions start in UTC whatever their client's zone is. That holds for a
///   database of a release without time zones, whose `timestamp` values are in UTC, until its owner
///   sets or resets the zone.
/// @param formerNames in the main database, the latest names that others have given up
/// @param system in the main database, the values of `ALTER SYSTEM`
public record DatabaseSettings(
    int id,
    String name,
    Map<String, String> values,
    boolean keepsUtc,
    List<String> formerNames,
    Map<String, String> system)
    implements Definition {
  /// The id of the main database, whose entry may be missing.
  public static final int ID = -4;

  /// The main database without that entry.
  public static final DatabaseSettings NONE = new DatabaseSettings(ID, Parser.DATABASE);

  /// The main database of a store that an earlier release created.
  public static final DatabaseSettings RELEASED = NONE.with(Map.of(), true);

  /// The names by which tools expect to find a database that exists already.
  public static final Set<String> RESERVED =
      Set.of(Parser.DATABASE, "postgres", "template0", "template1");

  private static final int FORMER_NAMES_MAX = 1000;

  /// Creates a database without settings.
  public DatabaseSettings(int id, String name) {
    this(id, name, Map.of(), false, List.of(), Map.of());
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
    if (entry == null && !of(entry(catalog, ID)).answersTo(name)) {
      throw missing(name);
    }
    return entry != null ? entry : entry(catalog, ID);
  }

  private boolean answersTo(String other) {
    return "on".equals(values.get(SettingTable.STRICT.name()))
        ? RESERVED.contains(other)
        : !formerNames.contains(other);
  }

  /// Returns the error for a name that no database has.
  public static SqlException missing(String name) {
    return new SqlException(
        SqlState.INVALID_CATALOG_NAME, "database " + Names.quote(name) + " does not exist");
  }

  /// Returns all databases.
  public static List<Entry> all(Catalog catalog) {
    List<Entry> all = new ArrayList<>(catalog.entries());
    all.removeIf(entry -> entry.kind() != EntryKind.DATABASE || entry.id() == ID);
    all.addFirst(entry(catalog, ID));
    return all;
  }

  /// Returns a copy with other settings.
  public DatabaseSettings with(Map<String, String> changed, boolean utc) {
    return new DatabaseSettings(id, name, changed, utc, formerNames, system);
  }

  /// Returns a copy with other values of `ALTER SYSTEM`.
  public DatabaseSettings withSystem(Map<String, String> changed) {
    return new DatabaseSettings(id, name, values, keepsUtc, formerNames, changed);
  }

  /// Returns the values of `ALTER SYSTEM`.
  public static Map<String, String> ofSystem(Catalog catalog) {
    return of(entry(catalog, ID)).system;
  }

  /// Returns a copy with another name.
  public DatabaseSettings named(String newName) {
    return new DatabaseSettings(id, newName, values, keepsUtc, formerNames, system);
  }

  /// Returns a copy that a name no longer selects.
  public DatabaseSettings withFormerName(String former) {
    List<String> names = new ArrayList<>(formerNames);
    names.remove(former);
    names.add(former);
    return new DatabaseSettings(
        id,
        name,
        values,
        keepsUtc,
        names.subList(Math.max(0, names.size() - FORMER_NAMES_MAX), names.size()),
        system);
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
        .flag(2, keepsUtc)
        .number(3, storedId(id))
        .text(4, id == ID ? null : name)
        .texts(5, formerNames)
        .records(
            6, system.entrySet(), (o, each) -> o.text(1, each.getKey()).text(2, each.getValue()));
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
        in.flag(2),
        in.texts(5),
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
