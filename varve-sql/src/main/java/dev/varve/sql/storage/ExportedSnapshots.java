package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.HashMap;
import java.util.Map;

/// The snapshots that `pg_export_snapshot` has offered to other transactions.
///
/// @threads safe
final class ExportedSnapshots {
  /// The most snapshots that one transaction can export.
  static final int PER_TRANSACTION_MAX = 100;

  private final Map<String, ReadView> views = new HashMap<>();
  private long exported;

  /// Returns the identifier.
  synchronized String add(ReadView view) {
    String id = "%08X-%08X-1".formatted(view.commit, ++exported);
    views.put(id, view.share());
    return id;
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

  synchronized void remove(String id) {
    requireNonNull(views.remove(id)).release();
  }
}
