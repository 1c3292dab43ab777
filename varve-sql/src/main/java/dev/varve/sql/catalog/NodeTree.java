package dev.varve.sql.catalog;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A value of the system tables' type `pg_node_tree`. It names the expression that `pg_get_expr`
/// then writes for its reader.
///
/// @param oid that of the relation, domain, constraint, index or policy
/// @param column the number of a default's column, and otherwise 0
public record NodeTree(Kind kind, long oid, int column) {
  private static final Pattern TEXT =
      Pattern.compile(
          "\\{(DEFAULT|DOMAIN|CHECK|KEYS|PREDICATE|USING|WITH_CHECK|BOUND|PARTITION_KEY)"
              + " (\\d{1,10}) (\\d{1,5})}");

  /// The places that hold an expression.
  public enum Kind {
    DEFAULT,
    DOMAIN,
    CHECK,
    KEYS,
    PREDICATE,
    USING,
    WITH_CHECK,
    BOUND,
    PARTITION_KEY
  }

  /// Returns null unless the text is a result of [#text].
  public static @Nullable NodeTree parse(String text) {
    Matcher parts = TEXT.matcher(text);
    return parts.lookingAt()
        ? new NodeTree(
            Kind.valueOf(parts.group(1)),
            Long.parseLong(parts.group(2)),
            Integer.parseInt(parts.group(3)))
        : null;
  }

  /// Returns the value. It ends with the stored text, so that it changes when that does.
  public String text(String sql) {
    return "{" + kind + " " + oid + " " + column + "} " + sql;
  }
}
