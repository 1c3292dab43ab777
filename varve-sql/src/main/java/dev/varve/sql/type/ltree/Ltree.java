package dev.varve.sql.type.ltree;

import dev.varve.sql.type.Datum;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.List;

/// A path: labels separated by dots.
public record Ltree(String text) implements Datum {
  static final int LABELS_MAX = 65_535;

  /// Joins valid labels.
  public static Ltree of(List<String> labels) {
    checkCount(labels.size());
    return new Ltree(String.join(".", labels));
  }

  /// Checks a path.
  public static Ltree parse(String text) {
    LabelReader in = new LabelReader("ltree", text);
    for (int count = 1; !text.isEmpty() && (count == 1 || in.accept('.')); count++) {
      checkCount(count);
      in.label();
    }
    in.expectEnd();
    return new Ltree(text);
  }

  static int checkCount(int count) {
    if (count > LABELS_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED, "a path may have at most " + LABELS_MAX + " labels");
    }
    return count;
  }

  /// Returns the labels.
  public List<String> labels() {
    return text.isEmpty() ? List.of() : List.of(text.split("\\.", -1));
  }

  /// Returns whether this is another path or one of its ancestors.
  public boolean contains(Ltree other) {
    return other.text.startsWith(text)
        && (text.isEmpty()
            || text.length() == other.text.length()
            || other.text.charAt(text.length()) == '.');
  }

  @Override
  public SqlType type() {
    return LtreeType.LTREE;
  }

  @Override
  public String toString() {
    return text;
  }
}
