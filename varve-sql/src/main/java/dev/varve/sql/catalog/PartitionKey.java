package dev.varve.sql.catalog;

import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The clause `PARTITION BY` of a table. Such a table has no rows of its own.
public record PartitionKey(Ddl.Strategy strategy, List<Part> parts) {
  /// The most parts of a key.
  public static final int PARTS_MAX = 32;

  /// A column or an expression.
  ///
  /// @param slot that of the column, if `sql` is null
  public record Part(int slot, @Nullable String sql, SqlType type) {
    /// Returns the column's position in the partitioned table, or [Index#EXPRESSION].
    public int position(Table table) {
      return sql != null ? Index.EXPRESSION : Oids.position(table, slot + 1L);
    }

    /// Returns text that computes the part from a row of the table or of any partition.
    public String text(Table table) {
      return sql != null ? sql : Parser.quote(table.columns().get(position(table)).name());
    }
  }

  /// Returns the text of the parts that are expressions.
  public List<String> expressions() {
    return parts.stream().flatMap(part -> Stream.ofNullable(part.sql)).toList();
  }

  /// Returns a copy with other expressions.
  public PartitionKey map(UnaryOperator<String> change) {
    return new PartitionKey(
        strategy,
        parts.stream()
            .map(p -> p.sql == null ? p : new Part(p.slot, change.apply(p.sql), p.type))
            .toList());
  }

  void write(TaggedRecord.Writer out) {
    out.choice(1, strategy, Ddl.Strategy.RANGE)
        .records(2, parts, (o, p) -> o.number(1, p.slot).text(2, p.sql).type(3, p.type));
  }

  static PartitionKey read(TaggedRecord.Reader in) {
    return new PartitionKey(
        in.choice(1, Ddl.Strategy.RANGE),
        in.records(2, p -> new Part(p.integer(1), p.optionalText(2), p.type(3))));
  }
}
