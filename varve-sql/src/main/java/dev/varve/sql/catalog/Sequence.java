package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.SqlType;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The options of a sequence. Its position is not transactional, and is kept apart.
///
/// @param space has no entries, and keeps the position in its counters. A restart replaces it, so
///   that a rollback can undo the restart.
/// @param cache the least number of values that one write to disk reserves
/// @param owner the column with which the sequence is dropped
public record Sequence(
    int id,
    String name,
    Space space,
    SqlType type,
    long start,
    long increment,
    long min,
    long max,
    long cache,
    boolean cycle,
    @Nullable Dependency owner)
    implements Definition {
  /// The columns that a query of a sequence returns.
  private static final List<Column> COLUMNS =
      List.of(
          new Column("last_value", SqlType.BIGINT, 0).withNotNull(true),
          new Column("log_cnt", SqlType.BIGINT, 1).withNotNull(true),
          new Column("is_called", SqlType.BOOLEAN, 2).withNotNull(true));

  @Override
  public EntryKind kind() {
    return EntryKind.SEQUENCE;
  }

  @Override
  public List<Column> columns() {
    return COLUMNS;
  }

  @Override
  public List<Dependency> dependencies() {
    return owner == null ? List.of() : List.of(owner);
  }

  @Override
  public List<Space> spaces() {
    return List.of(space);
  }

  /// Returns the sequence that belongs to a column, or null. If it has several, this is the one
  /// that fills it.
  public static @Nullable Sequence ownedBy(Schema schema, Table table, Column column) {
    return ownedBy(schema, table).stream()
        .filter(sequence -> requireNonNull(sequence.owner).slot() == column.slot())
        .min(Comparator.comparing(sequence -> sequence.id != column.sequenceId()))
        .orElse(null);
  }

  /// Returns the sequences that belong to a table's columns.
  public static List<Sequence> ownedBy(Schema schema, Table table) {
    return schema.catalog().dependents(table.id()).keySet().stream()
        .map(id -> schema.entry(id).definition())
        .filter(Sequence.class::isInstance)
        .map(Sequence.class::cast)
        .toList();
  }

  /// Returns whether the sequence is that of an identity column, and so cannot exist without it.
  public boolean isIdentity(Schema schema) {
    Table table = owner == null ? null : schema.findTable(owner.on());
    return table != null
        && table.columns().stream().anyMatch(c -> c.isIdentity() && c.sequenceId() == id);
  }

  /// Returns the greatest value of an integer type. The least is its complement.
  public static long maxOf(SqlType type) {
    return type.equals(SqlType.SMALLINT)
        ? Short.MAX_VALUE
        : type.equals(SqlType.INTEGER) ? Integer.MAX_VALUE : Long.MAX_VALUE;
  }

  /// Returns the options other than the type that differ from their defaults, as SQL text.
  public String optionsSql() {
    boolean up = increment > 0;
    return ((start == (up ? min : max) ? "" : " START WITH " + start)
            + (increment == 1 ? "" : " INCREMENT BY " + increment)
            + (min == (up ? 1 : ~maxOf(type)) ? "" : " MINVALUE " + min)
            + (max == (up ? maxOf(type) : -1) ? "" : " MAXVALUE " + max)
            + (cache == 1 ? "" : " CACHE " + cache)
            + (cycle ? " CYCLE" : ""))
        .strip();
  }

  /// Returns a copy with another name.
  public Sequence withName(String value) {
    return new Sequence(id, value, space, type, start, increment, min, max, cache, cycle, owner);
  }

  /// Returns a copy with another position.
  public Sequence withSpace(Space value) {
    return new Sequence(id, name, value, type, start, increment, min, max, cache, cycle, owner);
  }

  /// Returns a copy that belongs to another column or to none.
  public Sequence withOwner(@Nullable Dependency value) {
    return new Sequence(id, name, space, type, start, increment, min, max, cache, cycle, value);
  }

  void write(TaggedRecord.Writer out) {
    out.id(1, id)
        .text(2, name)
        .record(3, space, TableCodec::writeSpace)
        .type(4, type)
        .number(5, start)
        .number(6, increment)
        .number(7, min)
        .number(8, max)
        .number(9, cache)
        .flag(10, cycle)
        .record(11, owner, (o, column) -> o.id(1, column.on()).number(2, column.slot()));
  }

  static Sequence read(TaggedRecord.Reader in) {
    return new Sequence(
        in.integer(1),
        in.text(2),
        in.record(3, TableCodec::readSpace),
        in.type(4),
        in.number(5),
        in.number(6),
        in.number(7),
        in.number(8),
        in.number(9),
        in.flag(10),
        in.optionalRecord(11, column -> Dependency.ownedBy(column.integer(1), column.integer(2))));
  }
}
