package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Exclusion;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.PartitionKey;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.exec.RowExpression;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.PgHash;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.List;

/// Defines and checks what makes a draft a partitioned table or a partition.
record PartitionDefinitions(TableDraft draft) {
  static SqlException invalid(String message) {
    return new SqlException(SqlState.INVALID_OBJECT_DEFINITION, message);
  }

  private static SqlException unsupported(String message) {
    return new SqlException(SqlState.FEATURE_NOT_SUPPORTED, message);
  }

  void defineKey(Ddl.PartitionBy by) {
    if (by.parts().size() > PartitionKey.PARTS_MAX) {
      throw new SqlException(
          SqlState.TOO_MANY_COLUMNS,
          "cannot partition using more than " + PartitionKey.PARTS_MAX + " columns");
    }
    if (by.strategy() == Ddl.Strategy.LIST && by.parts().size() > 1) {
      throw invalid("cannot use \"list\" partition strategy with more than one column");
    }
    draft.partitionKey =
        new PartitionKey(by.strategy(), by.parts().stream().map(this::part).toList());
    for (PartitionKey.Part part : draft.partitionKey.parts()) {
      SqlType type = part.type().isArray() ? part.type().element() : part.type();
      if (by.strategy() == Ddl.Strategy.HASH && !PgHash.supports(part.type())) {
        throw unsupported(
            "hash partitioning by a value of type " + part.type() + " is not supported");
      }
      if (type.kind() == SqlType.Kind.JSON || type.kind() == SqlType.Kind.POINT) {
        throw new SqlException(
            SqlState.UNDEFINED_OBJECT,
            "type " + type + " has no order, so it cannot be in a partition key");
      }
      if (type.definition() instanceof RowType) {
        throw unsupported("a composite type in a partition key is not supported");
      }
    }
    for (int i = 0; i < draft.columns.size(); i++) {
      if (draft.columns.get(i).generatedSql() != null && isInKey(i)) {
        throw invalid("cannot use generated column in partition key");
      }
    }
  }

  private PartitionKey.Part part(Ddl.IndexColumn part) {
    if (part.expression() == null) {
      Column column = draft.column(part.name());
      return new PartitionKey.Part(column.slot(), null, column.type());
    }
    String sql = draft.definition(part.expression());
    RowExpression value = DdlContext.at(part.expression().position(), () -> draft.compile(sql));
    if (!value.isImmutable()) {
      throw invalid("functions in partition key expression must be marked IMMUTABLE");
    }
    if (value.columns().isEmpty()) {
      throw invalid("cannot use constant expression as partition key");
    }
    return new PartitionKey.Part(0, sql, value.type());
  }

  private boolean isInKey(int position) {
    return draft.partitionKey != null
        && draft.partitionKey.parts().stream()
            .anyMatch(
                part ->
                    part.sql() == null
                        ? part.slot() == draft.columns.get(position).slot()
                        : draft.reads(part.sql(), position));
  }

  /// Throws if a column that is about to be dropped or altered is in the partition key.
  void requireOutsideKey(int position, String action) {
    if (isInKey(position)) {
      throw new SqlException(
          SqlState.INVALID_TABLE_DEFINITION,
          "cannot %s column %s because it is part of the partition key of relation %s"
              .formatted(
                  action,
                  Names.quote(draft.columns.get(position).name()),
                  Names.quote(draft.name)));
    }
  }

  /// Gives a new partition its parent's columns.
  ///
  /// @param declared the columns to which the statement adds clauses
  void copyColumns(Table parent, List<Ddl.ColumnSpec> declared) {
    for (Column source : parent.columns()) {
      Name name = new Name(source.name(), -1);
      draft.addColumn(name, source.type());
      draft.change(
          name,
          c ->
              c.withNotNull(source.rejectsNull(), parent.notNullName(source))
                  .withDefault(source.defaultSql())
                  .withGeneration(source.generation(), source.generatedSql())
                  .withSequence(source.sequenceId(), source.isIdentity()));
    }
    draft.positions(declared.stream().map(Ddl.ColumnSpec::name).toList());
    if (declared.stream()
        .anyMatch(
            column ->
                column.generator() != null && !(column.generator() instanceof Ddl.Computed))) {
      throw unsupported("identity columns are not supported on partitions");
    }
  }

  /// Rejects what a partitioned table or a partition cannot have.
  void validate() {
    PartitionKey key = draft.partitionKey;

    if (draft.series != null || draft.distribution != null) {
      throw unsupported(
          "a time series or distributed table cannot be partitioned or be a partition");
    }
    if (draft.columns.stream().anyMatch(c -> c.autoIncrement() && c.sequenceId() == 0)) {
      throw unsupported("AUTO_INCREMENT cannot be used with partitioning; use an identity column");
    }
    Table table = draft.build();
    for (Index index : draft.indexes) {
      if (key != null && (index.unique() || index.isExclusion())) {
        key.parts().forEach(part -> requireCovered(table, index, part));
      }
    }
  }

  /// Each partition enforces a unique index for itself, so equal rows must share a partition.
  private static void requireCovered(Table table, Index index, PartitionKey.Part part) {
    String kind =
        index.origin() == Index.Origin.PRIMARY_KEY
            ? "PRIMARY KEY"
            : index.isExclusion() ? "EXCLUDE" : "UNIQUE";
    Exclusion exclusion = index.shape().exclusion();
    List<Integer> equal =
        exclusion == null ? index.columns() : index.columns().subList(0, exclusion.equalParts());
    if (part.sql() != null) {
      throw unsupported("unsupported " + kind + " constraint with partition key definition")
          .withDetail(
              kind + " constraints cannot be used when partition keys include expressions.");
    }
    if (!equal.contains(part.position(table))) {
      throw unsupported(
              "unique constraint on partitioned table must include all partitioning columns")
          .withDetail(
              "%s constraint on table %s lacks column %s which is part of the partition key."
                  .formatted(
                      kind,
                      Names.quote(table.name()),
                      Names.quote(table.columns().get(part.position(table)).name())));
    }
  }
}
