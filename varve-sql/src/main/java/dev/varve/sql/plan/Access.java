package dev.varve.sql.plan;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.SystemTable;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.table.AddressLookup;
import dev.varve.sql.table.IndexRanges;
import dev.varve.sql.table.IndexSearch;
import dev.varve.sql.table.InvertedSearch;
import dev.varve.sql.table.KeyLookup;
import dev.varve.sql.table.NewestRows;
import dev.varve.sql.table.RowSource;
import dev.varve.sql.table.SystemScan;
import dev.varve.sql.table.WholeTable;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How a scan finds its rows.
public sealed interface Access {
  /// Returns the expressions that are evaluated when the scan opens.
  default List<Scalar> operands() {
    return List.of();
  }

  /// Returns whether an operand only lets the scan skip rows, so that a null may replace it.
  default boolean isHint(int operand) {
    return false;
  }

  /// Returns the source that takes the values of [#operands].
  RowSource source(Table table);

  /// Reads the whole table.
  ///
  /// @param zones bounds by which a scan of a column table skips segments
  record Full(List<Zone> zones) implements Access {
    /// Creates a scan without zone bounds.
    public Full() {
      this(List.of());
    }

    @Override
    public List<Scalar> operands() {
      return zones.stream().map(Zone::value).toList();
    }

    @Override
    public boolean isHint(int operand) {
      return true;
    }

    @Override
    public RowSource source(Table table) {
      return table.isVirtual()
          ? new SystemScan(SystemTable.of(table), -1)
          : new WholeTable(table, Zone.sources(zones));
    }
  }

  /// Reads at least the rows of a system table whose key in a column is among the operands.
  record SystemLookup(int column, List<Scalar> operands) implements Access {
    @Override
    public RowSource source(Table table) {
      return new SystemScan(SystemTable.of(table), column);
    }
  }

  /// Reads at most one row by its primary key.
  record Lookup(List<Scalar> operands) implements Access {
    @Override
    public RowSource source(Table table) {
      return new KeyLookup(table);
    }
  }

  /// Reads rows by their `ctid`. An operand may be an array of them.
  record Addresses(List<Scalar> operands) implements Access {
    @Override
    public RowSource source(Table table) {
      return new AddressLookup(table);
    }
  }

  /// Reads ranges of an ordered index.
  ///
  /// @param prefix the allowed values of each leading column; an empty list means `IS NULL`
  /// @param optional whether a full scan may replace a range that turns out to be large
  /// @param zones bounds by which a scan skips segments of a time series, or values of the first
  ///   skipped column
  /// @param tests conditions that an entry must pass before its row is fetched. A filter above has
  ///   them too.
  /// @param sorted whether the plan relies on the index's order
  /// @param place the distribution value of all wanted rows, if that narrows the scan to one band
  record Range(
      Index index,
      List<List<Scalar>> prefix,
      @Nullable Bound low,
      @Nullable Bound high,
      boolean reverse,
      boolean optional,
      List<Zone> zones,
      IndexRanges.Skip skip,
      List<Scalar> tests,
      boolean sorted,
      @Nullable Scalar place)
      implements Access {
    /// Creates a range without zone bounds.
    public Range(
        Index index,
        List<List<Scalar>> prefix,
        @Nullable Bound low,
        @Nullable Bound high,
        boolean reverse,
        boolean optional) {
      this(
          index,
          prefix,
          low,
          high,
          reverse,
          optional,
          List.of(),
          IndexRanges.Skip.NONE,
          List.of(),
          true,
          null);
    }

    @Override
    public RowSource source(Table table) {
      return new IndexRanges(
          table,
          index,
          prefix.stream()
              .map(values ->
                  new IndexRanges.Choices(
                      values.size(), values.stream().anyMatch(v -> v.is(Op.ELEMENTS))))
              .toList(),
          Zone.sources(zones),
          end(low),
          end(high),
          reverse,
          optional,
          skip,
          sorted,
          place != null);
    }

    private static IndexRanges.End end(@Nullable Bound bound) {
      if (bound == null) {
        return IndexRanges.End.OPEN;
      }
      if (bound == Bound.NOT_NULL) {
        return IndexRanges.End.NOT_NULL;
      }
      if (bound.value().is(Op.PREFIX_END)) {
        return IndexRanges.End.EXCLUSIVE_IF_GIVEN;
      }
      return bound.inclusive() ? IndexRanges.End.INCLUSIVE : IndexRanges.End.EXCLUSIVE;
    }

    @Override
    public boolean isHint(int operand) {
      int zone = operand - prefix.stream().mapToInt(List::size).sum();
      return zone >= 0 && zone < zones.size() + (place == null ? 0 : 1);
    }

    @Override
    public List<Scalar> operands() {
      List<Scalar> all = new ArrayList<>();
      prefix.forEach(all::addAll);
      zones.forEach(zone -> all.add(zone.value()));
      if (place != null) {
        all.add(place);
      }
      if (low != null) {
        all.add(low.value());
      }
      if (high != null) {
        all.add(high.value());
      }
      return all;
    }
  }

  /// Reads at least the newest row of each group of a time series.
  ///
  /// @param operands none, or a time before which no row is wanted
  record Newest(List<Integer> group, List<Scalar> operands) implements Access {
    @Override
    public RowSource source(Table table) {
      return new NewestRows(table, group);
    }
  }

  /// Skips through an index, and reads the first row of each group that passes a condition. If the
  /// column after the group orders it, that is the first row with a value and the first without.
  ///
  /// @param range the values of leading columns, and the bounds and direction within each group
  /// @param width the number of index columns that form a group
  /// @param groupCondition reads only those columns
  record Firsts(Range range, int width, boolean ordered, Scalar groupCondition, Scalar condition)
      implements Access {
    /// Returns all rows. The executor has an operator for this access.
    @Override
    public RowSource source(Table table) {
      return new WholeTable(table);
    }

    @Override
    public List<Scalar> operands() {
      return Rels.concat(range.operands(), List.of(groupCondition, condition));
    }
  }

  /// Narrows the rows by several indexes at once. The rows must be filtered again.
  ///
  /// @param filters accesses that each find all wanted rows
  /// @param fallback used if the filters turn out not to be selective
  record Combined(List<Access> filters, Access fallback) implements Access {
    /// Returns the fallback's source. The executor combines the others with it.
    @Override
    public RowSource source(Table table) {
      return fallback.source(table);
    }

    @Override
    public List<Scalar> operands() {
      List<Scalar> all = new ArrayList<>(fallback.operands());
      filters.forEach(filter -> all.addAll(filter.operands()));
      return all;
    }
  }

  /// Reads the rows that satisfy a condition in the order of a derived index.
  ///
  /// @param complete whether no row may be found late, which rules out a graph
  /// @param condition what a row must satisfy besides the ranking's own conditions
  /// @param filters accesses that each find all wanted rows
  /// @param fallback finds the rows to sort if the index turns out to cost more
  /// @param fallbackConditions what the fallback's rows must satisfy
  record Ranked(
      Ranking ranking,
      boolean complete,
      Scalar condition,
      List<Access> filters,
      Access fallback,
      List<Scalar> fallbackConditions)
      implements Access {
    /// Returns the fallback's source. The executor has an operator for this access.
    @Override
    public RowSource source(Table table) {
      return fallback.source(table);
    }

    @Override
    public List<Scalar> operands() {
      List<Scalar> all = new Combined(filters, fallback).operands();
      all.addAll(ranking.operands());
      all.addAll(List.of(ranking.value(), ranking.bound(), ranking.implied(), condition));
      return all;
    }
  }

  /// An order that a derived index can yield.
  ///
  /// @param operands the query, its options and the wanted tenants
  /// @param value the expression of the order's column
  /// @param distance what an inexact index orders by, rising
  /// @param mayBeNull whether a wanted row can have a null value
  /// @param bound a condition that all later hits fail once one has failed it
  /// @param implied a condition that the hits satisfy and no other rows do, or [Scalars#TRUE]
  record Ranking(
      Index index,
      List<Scalar> operands,
      Scalar value,
      Scalar distance,
      SortKey order,
      boolean mayBeNull,
      Scalar bound,
      Scalar implied) {}

  /// An inclusive bound on a column that has a zone map.
  record Zone(Var column, boolean upper, Scalar value) {
    private static List<IndexRanges.Zone> sources(List<Zone> zones) {
      return zones.stream()
          .map(zone -> new IndexRanges.Zone(zone.column.ordinal(), zone.upper))
          .toList();
    }
  }

  /// An end of a range on the column after the prefix.
  record Bound(Scalar value, boolean inclusive) {
    /// The lower end of all values. It is compared by identity.
    public static final Bound NOT_NULL = new Bound(Scalars.NULL, false);
  }

  /// Asks an inverted index for rows that may satisfy several conditions, each with one operand.
  record Terms(Index index, List<InvertedSearch.Probe> probes, List<Scalar> operands)
      implements Access {
    @Override
    public RowSource source(Table table) {
      return new InvertedSearch(table, index, probes);
    }
  }

  /// Asks a plug-in index for rows that may satisfy `function(column, operands...)`.
  record Search(Index index, String function, List<Scalar> operands) implements Access {
    @Override
    public RowSource source(Table table) {
      return new IndexSearch(table, index, function);
    }
  }
}
