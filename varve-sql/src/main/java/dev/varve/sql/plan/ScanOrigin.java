package dev.varve.sql.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The scan that a stored column comes from, and what the queries around that scan have done to its
/// rows so far. The score of a `MATCH` needs both: it reads the row's tenant, and must not use the
/// statistics of rows that a view hides.
///
/// @threads the binder's
public final class ScanOrigin {
  private final Rel.Scan scan;

  /// The columns that can still be read, or null for all.
  private @Nullable List<Var> readable;

  /// The columns by which views choose the rows to hide, or null if they choose in another way.
  private @Nullable Set<Var> hidingColumns = Set.of();

  private ScanOrigin(Rel.Scan scan) {
    this.scan = scan;
  }

  /// Makes a new scan the origin of its columns, and returns it.
  public static Rel.Scan attach(Rel.Scan scan) {
    ScanOrigin origin = new ScanOrigin(scan);
    scan.columns().forEach(column -> column.setOrigin(origin));
    return scan;
  }

  /// Returns the scan.
  public Rel.Scan scan() {
    return scan;
  }

  /// Notes that only these columns leave a grouping or a `WITH` query.
  public static void keepOnly(List<Var> columns) {
    for (Var column : columns) {
      ScanOrigin origin = column.origin();
      if (origin != null) {
        origin.readable = columns;
      }
    }
  }

  /// Returns whether a column of the scan can be read wherever its other columns can.
  public boolean canRead(Var column) {
    return readable == null || readable.contains(column);
  }

  /// Notes that the reader of these columns may see only the rows of a view's plan.
  public static void hideOthers(Rel view, List<Var> columns) {
    for (Var column : columns) {
      ScanOrigin origin = column.origin();
      if (origin != null && origin.hidingColumns != null) {
        origin.hidingColumns = origin.choosingColumns(view);
      }
    }
  }

  private @Nullable Set<Var> choosingColumns(Rel view) {
    List<Scalar> conditions = new ArrayList<>();
    Rel rel = view;
    while (rel instanceof Rel.Filter
        || rel instanceof Rel.Compute
        || rel instanceof Rel.Sort
        || rel instanceof Rel.Barrier) {
      if (rel instanceof Rel.Filter filter) {
        conditions.addAll(filter.conditions());
      }
      rel = ((Rel.Unary) rel).input();
    }
    return rel != scan || conditions.stream().anyMatch(Scalars::isVolatile)
        ? null
        : Scalars.columns(conditions);
  }

  /// Returns whether views hide either all rows or none of those that are equal in some columns.
  public boolean showsWholeGroups(List<Var> columns) {
    return hidingColumns != null && columns.containsAll(hidingColumns);
  }
}
