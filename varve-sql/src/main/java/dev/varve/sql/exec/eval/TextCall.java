package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Dictionary;
import dev.varve.sql.type.SqlType;
import java.util.Arrays;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A text function that runs on UTF-8 without creating strings. Nested calls pass their
/// [TextSlices] on. The general function computes each batch for which a step declines.
final class TextCall extends Evaluator {
  /// The name under which a cast to `text` is passed.
  static final String CAST = "::text";

  private static final Set<String> LENGTHS =
      Set.of("length", "len", "char_length", "character_length");
  private static final Set<String> OTHERS =
      Set.of(
          "lower",
          "upper",
          "substr",
          "substring",
          "left",
          "right",
          "trim",
          "btrim",
          "ltrim",
          "rtrim",
          "split_part",
          "strpos");

  /// A longer constant could make a search slow.
  private static final int CONSTANT_CHARS_MAX = 64;

  private final String name;
  private final Evaluator general;
  private final Evaluator[] args;
  private final TextSlices[] operands = {new TextSlices(), new TextSlices()};

  private TextCall(String name, Evaluator general, Evaluator[] args) {
    super(general.type);
    this.name = name;
    this.general = general;
    this.args = args;
  }

  @Override
  public void dropBuffers() {
    super.dropBuffers();
    Arrays.setAll(operands, _ -> new TextSlices());
  }

  /// Returns this kind of evaluator for a built-in function where it applies, and otherwise the
  /// general one.
  static Evaluator orGeneral(String name, Evaluator general, Evaluator[] args) {
    boolean prints = name.equals("||") || name.equals(CAST);
    boolean applies =
        (prints || LENGTHS.contains(name) || OTHERS.contains(name))
            && (general.type.equals(SqlType.TEXT) || (!prints && general.type.isInteger()));
    for (int i = 0; applies && i < args.length; i++) {
      SqlType type = args[i].type;
      applies =
          (i > 0 && !prints)
              ? args[i].invariant
              : type.isSame(SqlType.TEXT)
                  || (prints && type.isInteger() && NumberLoops.isExact(type));
    }
    return applies ? new TextCall(name, general, args) : general;
  }

  @Override
  public @Nullable Object value(Batch batch, int row) {
    return general.value(batch, row);
  }

  @Override
  public ColumnVector vector(Batch batch, int[] rows, int count) {
    ColumnVector out = unboxed(batch, rows, count);
    if (out == null && LENGTHS.contains(name) && args[0].column() >= 0) {
      return lengths(batch.columns[args[0].column()], rows, count, result(batch));
    }
    return out != null ? out : super.vector(batch, rows, count);
  }

  private static ColumnVector lengths(
      ColumnVector strings, int[] rows, int count, ColumnVector out) {
    for (int i = 0; i < count; i++) {
      if (strings.get(rows[i]) instanceof String text) {
        out.longs[rows[i]] = text.codePointCount(0, text.length());
      } else {
        out.set(rows[i], null);
      }
    }
    return out;
  }

  /// Like [#vector], or returns null if that would need strings.
  @Nullable ColumnVector unboxed(Batch batch, int[] rows, int count) {
    TextSlices texts =
        pure && readsUtf8(batch) && tuning().allows(Shortcut.BATCH_FUNCTIONS)
            ? slices(batch, rows, count)
            : null;
    if (texts == null) {
      return null;
    }
    ColumnVector out = result(batch);
    if (!(type.isInteger() ? measure(texts, rows, count, out) : encode(texts, rows, count, out))) {
      return null;
    }
    for (int i = 0; i < count; i++) {
      out.nulls[rows[i]] = texts.nulls[i];
      out.hasNulls |= texts.nulls[i];
    }
    return out;
  }

  private boolean readsUtf8(Batch batch) {
    for (Evaluator arg : args) {
      Dictionary entries = arg.column() < 0 ? null : batch.columns[arg.column()].dictionary;
      if ((entries != null && entries.utf8() != null)
          || (PerValue.inner(arg) instanceof TextCall call && call.readsUtf8(batch))) {
        return true;
      }
    }
    return false;
  }

  private boolean measure(TextSlices texts, int[] rows, int count, ColumnVector out) {
    byte[] part = constant(1);
    if (args.length > 1 && part == null) {
      return false;
    }
    for (int i = 0; i < count; i++) {
      out.longs[rows[i]] = part == null ? texts.length(i) : texts.position(i, part);
    }
    return true;
  }

  private boolean encode(TextSlices texts, int[] rows, int count, ColumnVector out) {
    Dictionary entries = texts.pack();
    if (entries == null) {
      return false;
    }
    hold(entries.offset(count));
    int[] codes = out.encode(entries);
    for (int i = 0; i < count; i++) {
      codes[rows[i]] = i;
    }
    return true;
  }

  private @Nullable TextSlices slices(Batch batch, int[] rows, int count) {
    TextSlices texts = operand(0, batch, rows, count);
    if (texts == null) {
      return null;
    }
    boolean done =
        switch (name) {
          case "||" -> {
            TextSlices other = operand(1, batch, rows, count);
            yield other != null && texts.append(other);
          }
          case "lower" -> texts.changeCase('A');
          case "upper" -> texts.changeCase('a');
          case CAST -> true;
          default -> type.isInteger() || shorten(texts);
        };
    return done ? texts : null;
  }

  private boolean shorten(TextSlices texts) {
    byte[] separator = constant(1);
    long first = number(1);
    long second = args.length > 2 ? number(2) : Integer.MAX_VALUE;
    if (name.endsWith("trim") && args.length == 1) {
      texts.trim(!name.equals("rtrim"), !name.equals("ltrim"));
    } else if (name.startsWith("substr") && first > 0 && second >= 0) {
      texts.substring(first - 1, second);
    } else if (name.equals("left") && first >= 0) {
      texts.substring(0, first);
    } else if (name.equals("right") && first >= 0) {
      texts.right(first);
    } else if (name.equals("split_part") && second > 0 && separator != null) {
      texts.field(separator, second);
    } else {
      return false;
    }
    return true;
  }

  private @Nullable TextSlices operand(int index, Batch batch, int[] rows, int count) {
    Evaluator arg = args[index];
    byte[] text = arg.invariant ? constant(index) : null;
    if (text != null) {
      operands[index].load(text, count);
      return operands[index];
    }
    if (arg.column() >= 0 || arg.type.isInteger()) {
      return operands[index].load(arg.vector(batch, rows, count), rows, count)
          ? operands[index]
          : null;
    }
    return PerValue.inner(arg) instanceof TextCall call ? call.slices(batch, rows, count) : null;
  }

  /// Returns a fixed argument if it is an `integer`, or else -1.
  private long number(int index) {
    return index < args.length
            && args[index].value() instanceof Long value
            && value <= Integer.MAX_VALUE
        ? value
        : -1;
  }

  /// Returns a fixed argument if it is a short text that is not empty.
  private byte @Nullable [] constant(int index) {
    return index < args.length
            && args[index].value() instanceof String text
            && !text.isEmpty()
            && text.length() <= CONSTANT_CHARS_MAX
        ? Selections.utf8(text)
        : null;
  }
}
