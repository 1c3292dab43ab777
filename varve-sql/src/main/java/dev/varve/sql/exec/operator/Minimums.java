package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Partitions;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Var;
import dev.varve.sql.type.SqlType;
import java.util.List;

/// Estimates the memory with which an operator can finish, however large its input is.
final class Minimums {
  private static final long NUMBERS_BATCH_BYTES = 64 << 10;
  private static final long OBJECTS_BATCH_BYTES = 1 << 20;
  private static final long NUMBERS_CHUNK_BYTES = 256 << 10;
  private static final long OBJECTS_CHUNK_BYTES = 1 << 20;
  private static final long SEGMENT_BYTES_MAX = 16 << 20;
  private static final long FILE_READER_BYTES = 4 << 20;
  private static final long SPILLING_BYTES = Workspace.MINIMUM_BYTES + Workspace.FILE_BYTES;

  private Minimums() {}

  /// @param layout the columns that the operator yields
  static long of(Rel rel, List<Var> layout) {
    return switch (rel) {
      case Rel.Scan r when r.access() instanceof Access.Lookup -> 0;
      case Rel.Scan r -> batch(layout) + (r.table().space().columnar() ? segment(layout) : 0);
      case Rel.FileScan _, Rel.CopyScan _ -> FILE_READER_BYTES;
      case Rel.Gather _, Rel.Functions _ -> batch(layout);
      case Rel.HashJoin _ -> SPILLING_BYTES + Partitions.BUFFER_BYTES;
      case Rel.Aggregate r ->
          r.keys().isEmpty() ? SPILLING_BYTES : SPILLING_BYTES + Partitions.BUFFER_BYTES;
      case Rel.SortedJoin r -> (r.band().closest() ? 4 : 3) * SPILLING_BYTES;
      case Rel.Recursive _ -> 3 * SPILLING_BYTES;
      case Rel.Sort _,
          Rel.Reorder _,
          Rel.Window _,
          Rel.BestOfGroups _,
          Rel.FirstOfGroups _,
          Rel.TopOfGroups _,
          Rel.HashLookup _,
          Rel.CommonScan _ ->
          SPILLING_BYTES;
      default -> 0;
    };
  }

  private static boolean isObject(Var column) {
    return column.type().layout() == SqlType.Layout.OBJECT;
  }

  private static long batch(List<Var> layout) {
    for (Var column : layout) {
      if (isObject(column)) {
        return OBJECTS_BATCH_BYTES;
      }
    }
    return NUMBERS_BATCH_BYTES;
  }

  private static long segment(List<Var> layout) {
    long bytes = 0;
    for (Var column : layout) {
      bytes += isObject(column) ? OBJECTS_CHUNK_BYTES : NUMBERS_CHUNK_BYTES;
    }
    return Math.min(bytes, SEGMENT_BYTES_MAX);
  }
}
