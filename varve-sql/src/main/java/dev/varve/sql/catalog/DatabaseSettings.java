package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.syntax.Parser;
import java.util.Map;
import java.util.TreeMap;

/// The settings that `ALTER DATABASE` gives to new sessions.
///
/// @param values by the setting's name
/// @param keepsUtc whether sessions start in UTC whatever their client's zone is. That holds for a
///   database of a release without time zones, whose `timestamp` values are in UTC, until its owner
///   sets or resets the zone.
public record DatabaseSettings(Map<String, String> values, boolean keepsUtc) implements Definition {
  /// The id of the only such entry.
  public static final int ID = -4;

  /// The settings of a database without that entry.
  public static final DatabaseSettings NONE = new DatabaseSettings(Map.of(), false);

  /// The settings of a database that an earlier release created.
  public static final DatabaseSettings RELEASED = new DatabaseSettings(Map.of(), true);

  /// Returns the settings in a catalog.
  public static DatabaseSettings of(Catalog catalog) {
    Entry entry = catalog.find(ID);
    return entry == null ? NONE : (DatabaseSettings) entry.definition();
  }

  /// Returns the entry of the database, which has its owner and privileges.
  public static Entry entry(Catalog catalog) {
    return requireNonNullElse(catalog.find(ID), NONE.entry());
  }

  /// Returns the catalog entry.
  public Entry entry() {
    return new Entry(this, Namespace.ROOT);
  }

  @Override
  public int id() {
    return ID;
  }

  @Override
  public String name() {
    return Parser.DATABASE;
  }

  @Override
  public EntryKind kind() {
    return EntryKind.DATABASE;
  }

  void write(TaggedRecord.Writer out) {
    out.records(
            1, values.entrySet(), (o, each) -> o.text(1, each.getKey()).text(2, each.getValue()))
        .flag(2, keepsUtc);
  }

  static DatabaseSettings read(TaggedRecord.Reader in) {
    Map<String, String> values = new TreeMap<>();
    in.records(1, each -> Map.entry(each.text(1), each.text(2)))
        .forEach(each -> values.put(each.getKey(), each.getValue()));
    return new DatabaseSettings(values, in.flag(2));
  }
}
