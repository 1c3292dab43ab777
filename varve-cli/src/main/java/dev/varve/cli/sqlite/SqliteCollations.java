package dev.varve.cli.sqlite;

import dev.varve.sql.syntax.Parser;
import java.util.Locale;
import java.util.Map;

/// SQLite's collations, by their names in upper case, and their equivalents.
final class SqliteCollations {
  static final String BINARY = "BINARY";

  /// The locale of each collation that an import may create.
  static final Map<String, String> LOCALES =
      Map.of("NOCASE", "und-u-ks-level2-x-nocase", "RTRIM", "und-u-ks-level3-x-rtrim");

  private SqliteCollations() {}

  static boolean isKnown(String collation) {
    return collation.equals(BINARY) || LOCALES.containsKey(collation);
  }

  /// Returns the name of the equivalent, as SQL.
  static String name(String collation) {
    if (!isKnown(collation)) {
      throw SqliteTerm.unsupported("the collation " + collation);
    }
    return Parser.quote(
        collation.equals(BINARY) ? "C" : "sqlite_" + collation.toLowerCase(Locale.ROOT));
  }
}
