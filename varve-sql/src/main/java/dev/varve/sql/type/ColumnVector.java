package dev.varve.sql.type;

import static java.util.Objects.requireNonNull;

import java.math.BigDecimal;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The values of one column for a batch of rows. Only the array of the type's layout is allocated.
///
/// A vector with the layout `OBJECT` can instead hold its values encoded, as codes of a
/// [Dictionary] or as unscaled decimals. [#get] and [#object] read every form. A vector of codes
/// stays encoded until [#clear], and [#set] must not be called before then. Unscaled decimals take
/// any value: the vector raises its scale, or else boxes all rows.
public final class ColumnVector {
  private static final long[] NO_LONGS = {};
  private static final int[] NO_CODES = {};
  private static final byte[] NO_SCALES = {};
  private static final double[] NO_DOUBLES = {};
  private static final Object[] NO_OBJECTS = {};

  public final SqlType type;
  public final SqlType.Layout layout;
  public long[] longs;
  public final double[] doubles;

  /// The values, unless the vector is encoded.
  public final @Nullable Object[] objects;

  /// If set, the values are the entries that [#codes] names.
  public @Nullable Dictionary dictionary;

  /// The code of each row. That of a null row is arbitrary.
  public int[] codes = NO_CODES;

  /// If not negative, the values are finite decimals of this scale with their digits in [#longs].
  public int unboxedScale = -1;

  /// Whether some unboxed decimals are shown with another scale, as 0 is next to 1.50. Their digits
  /// still have [#unboxedScale], so only a reader that needs [#scaleAt] sees a difference.
  public boolean mixedScales;

  private byte[] scales = NO_SCALES;

  /// Marks the null rows, in every layout.
  public final boolean[] nulls;

  /// False only if no element of [#nulls] is set.
  public boolean hasNulls;

  /// Allocates a vector for `capacity` rows.
  public ColumnVector(SqlType type, int capacity) {
    this.type = type;
    layout = type.layout();
    longs = layout == SqlType.Layout.LONG ? new long[capacity] : NO_LONGS;
    doubles = layout == SqlType.Layout.DOUBLE ? new double[capacity] : NO_DOUBLES;
    objects = layout == SqlType.Layout.OBJECT ? new Object[capacity] : NO_OBJECTS;
    nulls = new boolean[capacity];
  }

  /// Returns the number of rows that fit.
  public int capacity() {
    return nulls.length;
  }

  /// Returns a row's value, boxed.
  public @Nullable Object get(int row) {
    if (nulls[row]) {
      return null;
    }
    return switch (layout) {
      case LONG -> type.fromLong(longs[row]);
      case DOUBLE -> doubles[row];
      case OBJECT -> object(row);
    };
  }

  /// Returns the value of a row that is not null, for the layout `OBJECT`.
  public Object object(int row) {
    if (dictionary != null) {
      return dictionary.get(codes[row]);
    }
    return unboxedScale < 0
        ? requireNonNull(objects[row])
        : ScaledLongs.box(longs[row], unboxedScale, scaleAt(row));
  }

  /// Returns the scale of [#longs] for integers and decimals, or -1 if the values are not there.
  public int scale() {
    return layout == SqlType.Layout.LONG ? type.scale() : unboxedScale;
  }

  /// Returns the scale with which a number in [#longs] is shown.
  public int scaleAt(int row) {
    return mixedScales ? scales[row] : scale();
  }

  /// Lets each unboxed decimal be shown with its own scale, and returns those scales.
  public byte[] mixScales() {
    if (!mixedScales) {
      scales = scales.length < nulls.length ? new byte[nulls.length] : scales;
      Arrays.fill(scales, (byte) unboxedScale);
      mixedScales = true;
    }
    return scales;
  }

  /// Stores a finite decimal with the scale `shown` in a vector with the layout `OBJECT`.
  public void setDecimal(int row, long digits, int scale, int shown) {
    nulls[row] = false;
    if (unboxedScale < 0
        || !raiseScale(scale)
        || !ScaledLongs.canShift(digits, unboxedScale - scale)) {
      box();
      objects[row] = ScaledLongs.box(digits, scale, shown);
      return;
    }
    longs[row] = digits * ScaledLongs.power(unboxedScale - scale);
    if (mixedScales || shown != unboxedScale) {
      mixScales()[row] = (byte) shown;
    }
  }

  /// Pads the unboxed decimals to at least a scale, or returns false if one would overflow.
  public boolean raiseScale(int scale) {
    return scale <= unboxedScale || pad(scale - unboxedScale);
  }

  private boolean pad(int zeros) {
    for (long digits : longs) {
      if (!ScaledLongs.canShift(digits, zeros)) {
        return false;
      }
    }
    var _ = mixScales();
    for (int row = 0; row < longs.length; row++) {
      longs[row] *= ScaledLongs.power(zeros);
    }
    unboxedScale += zeros;
    return true;
  }

  private void box() {
    for (int row = 0; unboxedScale >= 0 && row < objects.length; row++) {
      objects[row] = get(row);
    }
    unboxedScale = -1;
    mixedScales = false;
  }

  /// Returns false, with all rows boxed, if the value has no unboxed form.
  private boolean setUnboxed(int row, @Nullable Object value) {
    if (value == null) {
      longs[row] = 0;
    } else if (value instanceof BigDecimal number && ScaledLongs.fits(number)) {
      setDecimal(row, ScaledLongs.digits(number), number.scale(), number.scale());
    } else {
      box();
    }
    return unboxedScale >= 0;
  }

  /// Returns whether [#objects] is out of use.
  public boolean isEncoded() {
    return dictionary != null || unboxedScale >= 0;
  }

  /// Makes all rows codes of one dictionary, and returns [#codes] for the caller to fill.
  public int[] encode(Dictionary entries) {
    dictionary = entries;
    mixedScales = false;
    unboxedScale = -1;
    if (codes.length < nulls.length) {
      codes = new int[nulls.length];
    }
    return codes;
  }

  /// Makes all rows decimals of one scale, and returns [#longs] for the caller to fill. No element
  /// may be [Decimals#UNBOXED_NAN].
  public long[] unbox(int scale) {
    dictionary = null;
    unboxedScale = scale;
    mixedScales = false;
    if (longs.length < nulls.length) {
      longs = new long[nulls.length];
    }
    return longs;
  }

  /// Ends any encoding, and marks every row as not null.
  public void clear() {
    dictionary = null;
    mixedScales = false;
    unboxedScale = -1;
    clearNulls();
  }

  /// Stores a value of this vector's type.
  public void set(int row, @Nullable Object value) {
    assert dictionary == null : "stored a value in a vector of codes";
    nulls[row] = value == null;
    hasNulls |= value == null;
    switch (layout) {
      case LONG -> longs[row] = value == null ? 0 : type.toLong(value);
      case DOUBLE -> doubles[row] = value == null ? 0 : (Double) value;
      case OBJECT -> {
        if (unboxedScale < 0 || !setUnboxed(row, value)) {
          objects[row] = value;
        }
      }
    }
  }

  /// Fills the start of this cleared vector with some rows of another.
  public void take(ColumnVector from, int[] rows, int count) {
    if (from.dictionary != null) {
      int[] out = encode(from.dictionary);
      for (int i = 0; i < count; i++) {
        out[i] = from.codes[rows[i]];
      }
    } else if (layout == SqlType.Layout.LONG) {
      for (int i = 0; i < count; i++) {
        longs[i] = from.longs[rows[i]];
      }
    } else if (layout == SqlType.Layout.DOUBLE) {
      for (int i = 0; i < count; i++) {
        doubles[i] = from.doubles[rows[i]];
      }
    } else {
      for (int i = 0; i < count; i++) {
        objects[i] = from.get(rows[i]);
      }
    }
    for (int i = 0; from.hasNulls && i < count; i++) {
      nulls[i] = from.nulls[rows[i]];
      hasNulls |= nulls[i];
    }
  }

  /// Describes the first broken invariant of a vector with this many rows, or returns null.
  public @Nullable String findDefect(int rows) {
    if (rows > capacity()) {
      return rows + " rows exceed the capacity of " + capacity();
    }
    if (isEncoded()
        && (layout != SqlType.Layout.OBJECT || (dictionary != null && unboxedScale >= 0))) {
      return "the encoding does not fit the layout " + layout;
    }
    for (int row = 0; row < rows; row++) {
      if (nulls[row] && !hasNulls) {
        return "row " + row + " is null, but hasNulls is false";
      }
      if (!nulls[row] && !hasValue(row)) {
        return "row " + row + " is not null, but has no value";
      }
    }
    return null;
  }

  private boolean hasValue(int row) {
    if (dictionary != null) {
      return codes[row] >= 0 && codes[row] < dictionary.size();
    }
    return unboxedScale >= 0
        ? longs[row] != Decimals.UNBOXED_NAN
            && longs[row] % ScaledLongs.power(Math.max(0, unboxedScale - scaleAt(row))) == 0
        : layout != SqlType.Layout.OBJECT || objects[row] != null;
  }

  /// Marks every row as not null.
  public void clearNulls() {
    if (hasNulls) {
      Arrays.fill(nulls, false);
      hasNulls = false;
    }
  }
}
