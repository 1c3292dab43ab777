package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.Lsn;
import dev.varve.sql.type.SqlType;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/// An index. The primary key is the index whose space holds the rows.
///
/// @param kind [#ORDERED], [#INVERTED] or the name of a registered index kind
/// @param columns positions in the table, or [#EXPRESSION]
/// @param ready false during an online build, when writers maintain the index but queries ignore it
/// @param isOutdated whether a correction has changed some of its entries, so that it must be
///   rebuilt
public record Index(
    int id,
    String name,
    Space space,
    String kind,
    Role role,
    List<Integer> columns,
    List<Boolean> descending,
    Map<String, String> options,
    boolean ready,
    IndexShape shape,
    Origin origin,
    Deferral deferral,
    boolean isOutdated) {
  /// The kind of the built-in index.
  public static final String ORDERED = "btree";

  /// The kind of the built-in inverted index. No registered kind can have this name.
  public static final String INVERTED = "<inverted>";

  /// Stands in [#columns] for a part of the key that is computed.
  public static final int EXPRESSION = -2;

  /// The option of a text or vector index whose last column separates tenants.
  public static final String TENANT = "tenant";

  /// The statement or clause that declared an index.
  public enum Origin {
    /// Not recorded in an upgraded table. A unique index then also counts as a constraint.
    UNKNOWN,
    /// `CREATE INDEX`.
    INDEX,
    /// `UNIQUE`.
    UNIQUE,
    /// `PRIMARY KEY`. It has the role `UNIQUE` if it is deferrable or in a column table.
    PRIMARY_KEY,
    /// `EXCLUDE`. It has the role `PLAIN`.
    EXCLUSION
  }

  /// The constraint that an index enforces.
  public enum Role {
    PRIMARY,
    UNIQUE,
    PLAIN
  }

  /// Creates an index that is not outdated.
  public Index(
      int id,
      String name,
      Space space,
      String kind,
      Role role,
      List<Integer> columns,
      List<Boolean> descending,
      Map<String, String> options,
      boolean ready,
      IndexShape shape,
      Origin origin,
      Deferral deferral) {
    this(
        id,
        name,
        space,
        kind,
        role,
        columns,
        descending,
        options,
        ready,
        shape,
        origin,
        deferral,
        false);
  }

  /// Creates an index on columns, for all rows.
  public Index(
      int id,
      String name,
      Space space,
      String kind,
      Role role,
      List<Integer> columns,
      List<Boolean> descending,
      Map<String, String> options,
      boolean ready) {
    this(
        id,
        name,
        space,
        kind,
        role,
        columns,
        descending,
        options,
        ready,
        IndexShape.PLAIN,
        role == Role.PRIMARY ? Origin.PRIMARY_KEY : Origin.UNKNOWN,
        Deferral.NOT_DEFERRABLE);
  }

  /// Returns whether the index has an expression or a predicate.
  public boolean isComputed() {
    return shape.predicate() != null || !shape.expressions().isEmpty();
  }

  /// Returns whether, between any two statements, all rows without nulls differ in the columns.
  public boolean isKey() {
    return unique() && !isComputed() && !deferral.deferrable();
  }

  /// Returns whether the index is listed as a primary key, a unique or an exclusion constraint.
  public boolean isConstraint() {
    return (unique() && origin != Origin.INDEX) || isExclusion();
  }

  /// Returns whether the index enforces an exclusion constraint.
  public boolean isExclusion() {
    return origin == Origin.EXCLUSION;
  }

  /// Returns the index with its parts in their declared order, for display only.
  public Index asDeclared() {
    if (hasTenant()) {
      Map<String, String> others = new HashMap<>(options);
      others.remove(TENANT);
      return copy(columns.subList(0, searchedParts()), others);
    }
    Exclusion exclusion = shape.exclusion();
    return exclusion == null ? this : rearranged(exclusion.declared(), exclusion.asDeclared());
  }

  /// Returns whether this is a text or vector index.
  public boolean isSearch() {
    return kind.equals(Analyzers.INDEX_KIND) || kind.equals("vector");
  }

  /// Returns whether the last part of the key is a tenant column.
  public boolean hasTenant() {
    return isSearch() && options.containsKey(TENANT);
  }

  /// Returns the number of parts of the key that precede the tenant column, if there is one.
  public int searchedParts() {
    return columns.size() - (hasTenant() ? 1 : 0);
  }

  /// Returns the options, with the present name of the tenant column.
  public Map<String, String> declaredOptions(Table table) {
    Map<String, String> declared = new LinkedHashMap<>(options);
    if (hasTenant()) {
      declared.put(TENANT, table.columns().get(columns.getLast()).name());
    }
    return declared;
  }

  /// Returns a copy with other options.
  public Index withOptions(Map<String, String> value) {
    return copy(columns, value);
  }

  private Index copy(List<Integer> parts, Map<String, String> newOptions) {
    return new Index(
        id,
        name,
        space,
        kind,
        role,
        parts,
        descending.subList(0, parts.size()),
        newOptions,
        ready,
        shape,
        origin,
        deferral,
        isOutdated);
  }

  /// Returns a copy with the listed parts in that order, and with their operators.
  public Index rearranged(List<Integer> order, Exclusion operators) {
    return new Index(
        id,
        name,
        space,
        kind,
        role,
        order.stream().map(columns::get).toList(),
        order.stream().map(descending::get).toList(),
        options,
        ready,
        shape.rearranged(order, operators),
        origin,
        deferral,
        isOutdated);
  }

  /// Returns the type of a part of the key.
  public SqlType type(Table table, int part) {
    int column = columns.get(part);
    return column == EXPRESSION
        ? requireNonNull(shape.expressions().get(part)).type()
        : table.columns().get(column).type();
  }

  /// Returns whether nulls come first in a part of the key.
  public boolean nullsFirst(int part) {
    return descending.get(part) != shape.nullsLow().contains(part);
  }

  /// Returns whether rows without nulls must differ in the columns.
  public boolean unique() {
    return role != Role.PLAIN;
  }

  /// Returns whether this is the primary key.
  public boolean primary() {
    return role == Role.PRIMARY;
  }

  /// Returns whether the entries are the table's rows.
  public boolean holdsRows() {
    return primary() || space.columnar();
  }

  /// Returns whether the index supports range scans in column order.
  public boolean isOrdered() {
    return kind.equals(ORDERED);
  }

  /// Returns whether this is the built-in inverted index.
  public boolean isInverted() {
    return kind.equals(INVERTED);
  }

  /// Returns the name that follows `USING`.
  public String method() {
    return shape.method() == null ? kind : shape.method();
  }

  /// Returns a copy with another name.
  public Index withName(String value) {
    return new Index(
        id,
        value,
        space,
        kind,
        role,
        columns,
        descending,
        options,
        ready,
        shape,
        origin,
        deferral,
        isOutdated);
  }

  /// Returns whether the key holds a `pg_lsn`, whose outdated entries cannot even be looked up.
  public boolean hasPositions(Table table) {
    return IntStream.range(0, columns.size())
        .anyMatch(
            part -> UserTypes.anyPart(type(table, part), each -> each.base().equals(Lsn.TYPE)));
  }

  /// Returns a copy that must be rebuilt.
  public Index asOutdated() {
    return new Index(
        id,
        name,
        space,
        kind,
        role,
        columns,
        descending,
        options,
        ready,
        shape,
        origin,
        deferral,
        true);
  }

  /// Returns whether queries may use it.
  public boolean isReadable() {
    return ready && !isOutdated();
  }

  /// Returns a copy in another space, which the current rules fill.
  public Index withSpace(Space value) {
    return new Index(
        id,
        name,
        value,
        kind,
        role,
        columns,
        descending,
        options,
        ready,
        shape,
        origin,
        deferral,
        false);
  }

  /// Returns a copy with other column positions.
  public Index withColumns(List<Integer> value) {
    return new Index(
        id,
        name,
        space,
        kind,
        role,
        value,
        descending,
        options,
        ready,
        shape,
        origin,
        deferral,
        isOutdated);
  }

  /// Returns a copy that queries may or may not use.
  public Index withReady(boolean value) {
    return new Index(
        id,
        name,
        space,
        kind,
        role,
        columns,
        descending,
        options,
        value,
        shape,
        origin,
        deferral,
        isOutdated);
  }

  /// Returns a copy with other optional clauses.
  public Index withShape(IndexShape value) {
    return new Index(
        id,
        name,
        space,
        kind,
        role,
        columns,
        descending,
        options,
        ready,
        value,
        origin,
        deferral,
        isOutdated);
  }

  /// Returns a copy that enforces a constraint.
  public Index asConstraint(Role newRole, Origin declaration, Deferral when) {
    return new Index(
        id,
        name,
        space,
        kind,
        newRole,
        columns,
        descending,
        options,
        ready,
        shape,
        declaration,
        when,
        isOutdated);
  }

  /// Returns a copy whose key and included columns are at mapped positions.
  public Index withPositions(UnaryOperator<List<Integer>> map) {
    return withColumns(map.apply(columns))
        .withShape(shape.withIncluded(map.apply(shape.included())));
  }
}
