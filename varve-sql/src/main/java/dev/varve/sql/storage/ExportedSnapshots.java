package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The snapshots that `pg_export_snapshot` has offered to other transactions.
///
/// @threads safe
public final class ExportedSnapshots {
  /// The most snapshots that one transaction can export.
  static final int PER_TRANSACTION_MAX = 100;

  private final Map<String, ReadView> views = new HashMap<>();
  private long exported;

  /// Returns a transaction's identifiers, followed by a new one.
  public synchronized List<String> add(List<String> earlier, ReadView view) {
    if (earlier.size() == PER_TRANSACTION_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "a transaction can export at most " + earlier.size() + " snapshots");
    }
    String id = "%08X-%08X-1".formatted(view.commit, ++exported);
    views.put(id, view.share());
    return Stream.concat(earlier.stream(), Stream.of(id)).toList();
  }

  static void checkImport(boolean started, boolean hasFixedSnapshot) {
    if (started) {
      throw new SqlException(
          SqlState.ACTIVE_SQL_TRANSACTION, "SET TRANSACTION SNAPSHOT must come before any query");
    }
    if (!hasFixedSnapshot) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "a transaction that imports a snapshot must be REPEATABLE READ or SERIALIZABLE");
    }
  }

  /// Returns a view that the caller releases.
  synchronized ReadView open(String id) {
    ReadView view = views.get(id);
    if (view == null) {
      throw new SqlException(
          SqlState.UNDEFINED_OBJECT, "snapshot " + Names.quote(id) + " does not exist");
    }
    return view.share();
  }

  public synchronized void remove(String id) {
    requireNonNull(views.remove(id)).release();
  }
}
