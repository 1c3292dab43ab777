package dev.varve.sql.catalog;

import dev.varve.sql.syntax.Identifiers;
import dev.varve.sql.type.time.Zone;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The schemas in which a session looks for a name without a schema.
///
/// @param names in order; some may not exist
/// @param temporary the id of the session's temporary schema, or 0 if it has none
/// @param database the id of the session's database
/// @param searcher null if all schemas are open
/// @param strict whether statements are checked as `varve.strict` asks
/// @param fixedZone whether the session's time zone is known to have one offset only
public record SearchPath(
    List<String> names,
    int temporary,
    int database,
    @Nullable Searcher searcher,
    boolean strict,
    boolean fixedZone) {
  /// The path of work that belongs to no session.
  public static final SearchPath PUBLIC = new SearchPath(List.of(Namespace.PUBLIC.name()), 0);

  /// Stands for the temporary schemas of all sessions.
  static final int ANY_SESSION = Integer.MIN_VALUE;

  /// The path under which defaults, checks and index expressions are stored.
  static final SearchPath STORED_TEXT = new SearchPath(PUBLIC.names, ANY_SESSION);

  /// The path that finds only built-in objects.
  public static final SearchPath SYSTEM = new SearchPath(List.of(), 0);

  /// Creates a path in the main database.
  public SearchPath(List<String> names, int temporary) {
    this(names, temporary, DatabaseSettings.ID, null, false, false);
  }

  /// Returns the same path in a database.
  public SearchPath in(int other) {
    return other == database
        ? this
        : new SearchPath(names, temporary, other, searcher, strict, fixedZone);
  }

  /// Returns the same path for another user.
  public SearchPath by(@Nullable Searcher other) {
    return new SearchPath(names, temporary, database, other, strict, fixedZone);
  }

  /// Returns the same path with or without strict checks.
  public SearchPath strict(boolean value) {
    return value == strict
        ? this
        : new SearchPath(names, temporary, database, searcher, value, fixedZone);
  }

  /// Returns the same path for a session in a zone.
  public SearchPath at(Zone zone) {
    return zone.isFixed() == fixedZone
        ? this
        : new SearchPath(names, temporary, database, searcher, strict, zone.isFixed());
  }

  /// Reads the value of the setting `search_path`.
  public static SearchPath parse(String setting, String user, int temporary) {
    return new SearchPath(
        Identifiers.split(setting, ',').stream()
            .map(name -> name.equals("$user") ? user : name)
            .toList(),
        temporary);
  }
}
