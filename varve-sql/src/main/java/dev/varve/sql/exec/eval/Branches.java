package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Vectors;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Dictionary;
import dev.varve.sql.type.ScaledLongs;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds one vector from those of the branches of `CASE` or `COALESCE`, and keeps their encoding
/// where it can.
final class Branches {
  /// Texts that change from run to run are forgotten beyond this number.
  private static final int LABELS_MAX = 32;

  private static final int LABEL_BYTES_MAX = 256;

  private record Branch(ColumnVector values, boolean invariant, int from, int to) {}

  private final List<Branch> taken = new ArrayList<>();

  /// The rows of all branches, one after the other.
  private int[] rows = {};

  /// The texts of invariant branches so far, and their dictionary.
  private final List<Object> labels = new ArrayList<>();

  private @Nullable Dictionary labelEntries;

  /// The largest scale so far, which gives all batches the same one.
  private int scale;

  void start(int count) {
    taken.clear();
    rows = Batch.fit(rows, count);
  }

  void add(ColumnVector values, boolean invariant, int[] own, int count) {
    int from = taken.isEmpty() ? 0 : taken.getLast().to;
    System.arraycopy(own, 0, rows, from, count);
    if (count > 0) {
      taken.add(new Branch(values, invariant, from, from + count));
    }
  }

  /// Fills a cleared vector.
  ColumnVector finish(ColumnVector out) {
    Dictionary entries = out.type.kind() == SqlType.Kind.TEXT ? dictionary() : null;
    if (entries != null) {
      var _ = out.encode(entries);
    } else if (out.type.equals(SqlType.DECIMAL) && findScale()) {
      var _ = out.unbox(scale);
    }
    for (Branch branch : taken) {
      if (!isNull(branch)) {
        copy(branch, out);
      }
      if (branch.values.hasNulls) {
        copyNulls(branch, out);
      }
    }
    return out;
  }

  private boolean isNull(Branch branch) {
    return branch.invariant && branch.values.nulls[rows[branch.from]];
  }

  private boolean findScale() {
    for (Branch branch : taken) {
      if (branch.values.scale() < 0 && !branch.invariant) {
        return false;
      }
      scale = Math.max(scale, branch.values.scale());
    }
    return true;
  }

  /// Returns the dictionary that all branches share, or one of their texts if all are invariant.
  private @Nullable Dictionary dictionary() {
    Dictionary shared = null;
    boolean labelled = false;
    if (labels.size() > LABELS_MAX) {
      labels.clear();
    }
    for (Branch branch : taken) {
      if (branch.invariant && (isNull(branch) || Values.size(label(branch)) <= LABEL_BYTES_MAX)) {
        labelled |= !isNull(branch);
      } else if (branch.values.dictionary == null
          || (shared != null && shared != branch.values.dictionary)) {
        return null;
      } else {
        shared = branch.values.dictionary;
      }
    }
    if (!labelled || shared != null) {
      return labelled ? null : shared;
    }
    for (Branch branch : taken) {
      if (!isNull(branch) && !labels.contains(label(branch))) {
        labels.add(label(branch));
        labelEntries = null;
      }
    }
    labelEntries = labelEntries != null ? labelEntries : Dictionary.of(labels.toArray());
    return labelEntries;
  }

  private Object label(Branch branch) {
    return branch.values.object(rows[branch.from]);
  }

  private void copy(Branch branch, ColumnVector out) {
    ColumnVector from = branch.values;
    boolean alike = from.type.equals(out.type) || (from.type.isInteger() && out.type.isInteger());
    if (out.dictionary != null) {
      copyCodes(branch, out.codes);
    } else if (alike && out.layout == SqlType.Layout.LONG) {
      copyLongs(branch, out.longs);
    } else if (out.unboxedScale >= 0 && from.unboxedScale >= 0 && copyDigits(branch, out)) {
      copyScales(branch, out);
    } else {
      copyEach(branch, alike, out);
    }
  }

  private void copyCodes(Branch branch, int[] codes) {
    int label = branch.invariant ? labels.indexOf(label(branch)) : -1;
    for (int i = branch.from; i < branch.to; i++) {
      codes[rows[i]] = label >= 0 ? label : branch.values.codes[rows[i]];
    }
  }

  private void copyLongs(Branch branch, long[] out) {
    for (int i = branch.from; i < branch.to; i++) {
      out[rows[i]] = branch.values.longs[rows[i]];
    }
  }

  private boolean copyDigits(Branch branch, ColumnVector out) {
    int zeros = out.unboxedScale - branch.values.unboxedScale;
    boolean fit = true;
    for (int i = branch.from; i < branch.to; i++) {
      long digits = branch.values.longs[rows[i]];
      fit &= ScaledLongs.canShift(digits, zeros);
      out.longs[rows[i]] = digits * ScaledLongs.power(zeros);
    }
    return fit;
  }

  private void copyScales(Branch branch, ColumnVector out) {
    if (out.mixedScales
        || branch.values.mixedScales
        || branch.values.unboxedScale != out.unboxedScale) {
      byte[] scales = out.mixScales();
      for (int i = branch.from; i < branch.to; i++) {
        scales[rows[i]] = (byte) branch.values.scaleAt(rows[i]);
      }
    }
  }

  private void copyEach(Branch branch, boolean alike, ColumnVector out) {
    for (int i = branch.from; i < branch.to; i++) {
      if (alike) {
        Vectors.copyValue(branch.values, rows[i], out, rows[i]);
      } else {
        out.set(rows[i], branch.values.get(rows[i]));
      }
    }
  }

  private void copyNulls(Branch branch, ColumnVector out) {
    boolean any = false;
    for (int i = branch.from; i < branch.to; i++) {
      out.nulls[rows[i]] = branch.values.nulls[rows[i]];
      any |= out.nulls[rows[i]];
    }
    out.hasNulls |= any;
  }
}
