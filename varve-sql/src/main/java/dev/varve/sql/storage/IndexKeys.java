package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Exclusion;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.row.Bands;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.term.TermClasses;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.range.RangeType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Computes the entries that a row has in one index.
///
/// @threads safe
public final class IndexKeys {
  public final Index index;

  private final Table table;
  private final RowRules.@Nullable Expression predicate;

  /// The expression of each part of the key, or null for a column.
  private final RowRules.@Nullable Expression[] expressions;

  /// Where [#source] has the parts of the key.
  private final List<Integer> positions;

  /// The positions of the table's columns on which the entries depend.
  private final int[] operands;

  /// Whether the index excludes only overlaps of its last part, a range. The ranges of rows that
  /// are equal in the other parts are then disjoint.
  final boolean isDisjoint;

  /// The operators of an exclusion constraint after those with `=`, each on a row of two values.
  private final List<RowRules.Expression> operators = new ArrayList<>();

  public IndexKeys(Table table, Index index, RowRules.Compiler compiler) {
    this.table = table;
    this.index = index;
    String condition = index.shape().predicate();
    predicate = condition == null ? null : compiler.compile(condition, table.columns());
    int parts = index.shape().expressions().isEmpty() ? 0 : index.columns().size();
    expressions = new RowRules.Expression[parts];
    index
        .shape()
        .expressions()
        .forEach(
            (part, value) -> expressions[part] = compiler.compile(value.sql(), table.columns()));
    positions = parts == 0 ? index.columns() : IntStream.range(0, parts).boxed().toList();
    operands = IntStream.range(0, table.columns().size()).filter(this::reads).toArray();
    Exclusion exclusion = index.shape().exclusion();
    for (int i = exclusion == null ? 0 : exclusion.equalParts();
        exclusion != null && i < positions.size();
        i++) {
      SqlType type = index.type(table, i);
      operators.add(
          compiler.compile(
              "a " + exclusion.operators().get(i) + " b",
              List.of(new Column("a", type, 0), new Column("b", type, 1))));
    }
    isDisjoint =
        exclusion != null
            && operators.size() == 1
            && exclusion.operators().getLast().equals("&&")
            && index.type(table, positions.size() - 1).definition() instanceof RangeType;
  }

  /// Returns whether the entries depend on one of some columns.
  boolean readsAny(BitSet columns) {
    return IntStream.of(operands).anyMatch(columns::get);
  }

  boolean reads(int column) {
    return index.columns().contains(column)
        || (predicate != null && predicate.reads(column))
        || Arrays.stream(expressions).anyMatch(part -> part != null && part.reads(column));
  }

  /// Encodes the first parts of a key.
  byte[] prefix(@Nullable Object[] values, int parts) {
    return Keys.of(table, index, values, IntStream.range(0, parts).boxed().toList());
  }

  /// Returns whether an exclusion constraint forbids two keys that are equal in its parts with `=`.
  boolean conflict(StatementContext context, @Nullable Object[] a, @Nullable Object[] b) {
    int part = a.length - operators.size();
    for (RowRules.Expression operator : operators) {
      if (!(operator.evaluate(context, new @Nullable Object[] {a[part], b[part]})
              instanceof Boolean holds
          && holds)) {
        return false;
      }
      part++;
    }
    return true;
  }

  /// Returns the row itself or its computed key, or null if the index leaves the row out.
  private @Nullable Object @Nullable [] source(StatementContext context, @Nullable Object[] row) {
    if (predicate != null
        && !(predicate.evaluate(context, row) instanceof Boolean holds && holds)) {
      return null;
    }
    if (expressions.length == 0) {
      return withKeyRead(row);
    }
    @Nullable Object[] values = new Object[expressions.length];
    for (int i = 0; i < values.length; i++) {
      RowRules.Expression expression = expressions[i];
      values[i] =
          expression == null
              ? UnreadValue.read(row[index.columns().get(i)])
              : Casts.assign(expression.evaluate(context, row), index.type(table, i));
    }
    return values;
  }

  /// Returns the row itself, or a copy if the key has an [UnreadValue].
  private @Nullable Object[] withKeyRead(@Nullable Object[] row) {
    @Nullable Object[] read = row;
    for (int column : operands) {
      if (row[column] instanceof UnreadValue value && positions.contains(column)) {
        read = read == row ? row.clone() : read;
        read[column] = UnreadValue.read(value);
      }
    }
    return read;
  }

  /// Returns the parts of the key of a row that is in the index.
  @Nullable Object[] values(StatementContext context, @Nullable Object[] row) {
    return Keys.pick(requireNonNull(source(context, row)), positions);
  }

  /// Returns the parts of a row's key, or nulls if the index leaves the row out.
  @Nullable Object[] valuesOrNulls(StatementContext context, @Nullable Object[] row) {
    @Nullable Object[] source = source(context, row);
    return source == null ? new Object[positions.size()] : Keys.pick(source, positions);
  }

  /// Returns the parts of a row's key, or null if the index leaves the row out.
  @Nullable Object @Nullable [] valuesIfIncluded(StatementContext context, @Nullable Object[] row) {
    @Nullable Object[] source = source(context, row);
    return source == null ? null : Keys.pick(source, positions);
  }

  private boolean mustDiffer(@Nullable Object[] source) {
    return index.unique() && (index.shape().nullsNotDistinct() || !Keys.hasNull(source, positions));
  }

  /// Returns the key that no other row may have, or null if there is none.
  public byte @Nullable [] uniqueKey(StatementContext context, @Nullable Object[] row) {
    @Nullable Object[] source = index.unique() ? source(context, row) : null;
    return source != null && mustDiffer(source) ? Keys.of(table, index, source, positions) : null;
  }

  /// Returns the keys of a row's entries in a secondary index. The row key is appended unless the
  /// rest is unique at all times.
  public Collection<byte[]> entries(
      StatementContext context, @Nullable Object[] row, byte[] rowKey) {
    if (index.isInverted()) {
      return termEntries(source(context, row), rowKey);
    }
    @Nullable Object[] source = source(context, row);
    if (source == null) {
      return List.of();
    }
    if (!index.isOrdered()) {
      Set<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
      @Nullable Object[] values = Keys.pick(source, positions);
      Values.export(values, TypeContext.DEFAULT);
      for (byte[] term : context.indexKind(index).terms(index, values)) {
        keys.add(Keys.concat(Keys.term(index, term), rowKey));
      }
      return Collections.unmodifiableSet(keys);
    }
    byte[] key = Keys.of(table, index, source, positions, Bands.ofKey(table.space(), rowKey));
    return List.of(
        mustDiffer(source) && !index.deferral().deferrable()
            ? key
            : Keys.entry(table, index, key, rowKey));
  }

  private Collection<byte[]> termEntries(@Nullable Object @Nullable [] source, byte[] rowKey) {
    Set<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    for (int i = 0; source != null && i < positions.size(); i++) {
      int part = i;
      Object value = source[positions.get(part)];
      if (value != null) {
        TermClasses.of(table, index, part)
            .terms(
                value,
                term -> keys.add(Keys.concat(Keys.term(index, Keys.numbered(part, term)), rowKey)));
      }
    }
    return keys;
  }

  /// Returns whether two versions of a row have different entries.
  public boolean differ(StatementContext context, @Nullable Object[] old, @Nullable Object[] row) {
    if (RowRules.keeps(old, row, operands)) {
      return false;
    }
    @Nullable Object[] before = source(context, old);
    @Nullable Object[] after = source(context, row);
    if (before == null || after == null) {
      return (before == null) != (after == null);
    }
    return TableRows.differ(before, after, positions)
        || (!index.isOrdered()
            && !Arrays.deepEquals(Keys.pick(before, positions), Keys.pick(after, positions)));
  }
}
