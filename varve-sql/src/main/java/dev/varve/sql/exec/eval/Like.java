package dev.varve.sql.exec.eval;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Dictionary;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Substrings;
import dev.varve.sql.type.WorkMeter;
import org.jspecify.annotations.Nullable;

/// `LIKE` and `ILIKE`. A pattern of literals and `%` is matched on the bytes of a dictionary.
final class Like extends Evaluator {

  private final LikePattern compiled;
  private final Evaluator[] args;
  private @Nullable Dictionary dictionary;

  /// The dictionary with a character for each byte, because `String` has the fastest search.
  private String bytes = "";

  Like(boolean ignoreCase, Evaluator[] args) {
    super(SqlType.BOOLEAN);

    this.args = args;
    compiled = new LikePattern(ignoreCase);
  }

  @Override
  public void dropBuffers() {
    super.dropBuffers();
    dictionary = null;
    bytes = "";
  }

  @Override
  public @Nullable Object value(Batch batch, int row) {
    return args[0].value(batch, row) instanceof String text
            && args[1].value(batch, row) instanceof String pattern
            && args[2].value(batch, row) instanceof String escape
        ? compiled.use(pattern, escape).matches(text)
        : null;
  }

  @Override
  int select(boolean wanted, Batch batch, int[] rows, int count, int[] selected) {
    ColumnVector column = args[0].column() < 0 ? null : batch.columns[args[0].column()];
    Dictionary entries = column == null ? null : column.dictionary;
    byte[] utf8 = entries == null ? null : entries.utf8();
    if (column == null
        || entries == null
        || utf8 == null
        || !args[1].invariant
        || !args[2].invariant) {
      return super.select(wanted, batch, rows, count, selected);
    }
    int present = Selections.byNull(column, false, rows, count, selected);
    if (present == 0
        || !(args[1].value() instanceof String pattern)
        || !(args[2].value() instanceof String escape)) {
      return 0;
    }
    String[] literals = compiled.use(pattern, escape).literalBytes();
    if (literals == null) {
      return super.select(wanted, batch, selected, present, selected);
    }
    int base = entries.offset(0);
    if (entries != dictionary) {
      dictionary = entries;
      hold(entries.offset(entries.size()) - base);
      bytes = new String(utf8, base, entries.offset(entries.size()) - base, ISO_8859_1);
    }
    return selectBytes(wanted, literals, entries, column.codes, selected, present);
  }

  private int selectBytes(
      boolean wanted,
      String[] literals,
      Dictionary entries,
      int[] codes,
      int[] selected,
      int count) {
    int base = entries.offset(0);
    int found = 0;
    for (int i = 0; i < count; i++) {
      int row = selected[i];
      int code = codes[row];
      WorkMeter.spendIfLarge(literals.length);
      if (matches(literals, entries.offset(code) - base, entries.offset(code + 1) - base)
          == wanted) {
        selected[found++] = row;
      }
    }
    return found;
  }

  private boolean matches(String[] literals, int start, int end) {
    String first = literals[0];
    if (literals.length == 1) {
      return end - start == first.length() && bytes.startsWith(first, start);
    }
    String last = literals[literals.length - 1];
    int at = start + first.length();
    int limit = end - last.length();
    if (at > limit || !bytes.startsWith(first, start) || !bytes.startsWith(last, limit)) {
      return false;
    }
    for (int i = 1; i < literals.length - 1; i++) {
      at = Substrings.indexOf(bytes, literals[i], at, limit);
      if (at < 0) {
        return false;
      }
      at += literals[i].length();
    }
    return true;
  }
}
