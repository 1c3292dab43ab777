package dev.varve.sql.plan;

import java.util.List;

/// The definition of a `WITH` query. It is inlined if it is read once, and otherwise stored.
public final class CommonTable {
  private final String name;
  private final Subquery query;
  private final boolean materialized;
  private int references;

  public CommonTable(String name, Rel plan, List<Var> columns, boolean materialized) {
    this.name = name;
    this.materialized = materialized;
    query = new Subquery(Subquery.Kind.VALUE, plan, columns, Op.EQ, List.of());
  }

  public String name() {
    return name;
  }

  public Subquery query() {
    return query;
  }

  /// Adds a reader. The first gets the definition's own columns, so that it can be inlined.
  public Rel.CommonScan reference() {
    return new Rel.CommonScan(
        this,
        references++ == 0
            ? query.columns()
            : query.columns().stream().map(c -> new Var(c.toString(), c.type())).toList());
  }

  /// Returns the number of readers.
  public int readers() {
    return references;
  }

  /// Returns whether the definition may leave out rows that no reader wants. A reader's limit may
  /// be what ends a recursion, so that is not filtered.
  public boolean canFilter() {
    return !materialized
        && !query.isVolatile()
        && query.correlation().isEmpty()
        && !(query.logical() instanceof Rel.Recursive);
  }

  /// Returns whether the definition can replace its reader.
  public boolean canInline() {
    return references == 1 && !materialized && !query.isVolatile();
  }
}
