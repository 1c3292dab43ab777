package dev.varve.sql.ddl;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Analyzers;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.storage.DerivedKind;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Collation;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// The parts of text and vector indexes that the catalog knows: tenants and the columns' analyzers.
record SearchIndexes(TableDraft draft) {
  /// Appends the column that the option `tenant` names to a new index's key.
  Ddl.CreateIndex withTenant(Ddl.CreateIndex create) {
    String name = create.options().get(Index.TENANT);
    if (name == null
        || !(create.kind().equals(Analyzers.INDEX_KIND)
            || IndexMethods.isVector(draft.ddl, create.kind()))) {
      return create;
    }
    List<Ddl.IndexColumn> parts = new ArrayList<>(create.columns());
    parts.add(new Ddl.IndexColumn(new Name(name, -1)));
    return new Ddl.CreateIndex(
        create.name(),
        create.ifNotExists(),
        create.table(),
        parts,
        create.unique(),
        create.kind(),
        create.options(),
        create.included(),
        create.nullsNotDistinct(),
        create.predicate(),
        create.concurrently());
  }

  /// Tenants are told apart by their text, so equal values must have equal texts.
  static void validateTenant(Table table, Index index) {
    SqlType type = index.type(table, index.searchedParts());
    Collation collation = Collation.of(type);
    if (!(type.isInteger() || type.base().isSame(SqlType.UUID) || type.kind() == SqlType.Kind.TEXT)
        || (collation != null && !collation.deterministic())) {
      throw new SqlException(
          SqlState.DATATYPE_MISMATCH,
          "a tenant column must be an integer, a uuid, or text with a deterministic collation, not "
              + type);
    }
  }

  /// Gives a new text index its columns' analyzer, or warns if they keep another one.
  Index withAnalyzer(Index index) {
    Entry entry = draft.ddl.schema().catalog().find(draft.original.id());
    if (!index.kind().equals(Analyzers.INDEX_KIND) || entry == null) {
      return index;
    }
    Table table = draft.build();
    Set<String> found = new TreeSet<>();
    boolean allSettled = true;
    for (int position : Analyzers.columns(table, index)) {
      String column = table.columns().get(position).name();
      String analyzer = Analyzers.find(draft.ddl.schema(), table, column);
      if (analyzer != null
          && (!index.options().containsKey(Analyzers.OPTION)
              || Analyzers.isSettled(entry.hints(), table, position, index))) {
        found.add(analyzer);
      } else {
        allSettled = false;
      }
    }
    if (!allSettled || found.size() != 1 || found.contains(Analyzers.of(index))) {
      return index;
    }
    if (!index.options().containsKey(Analyzers.OPTION)) {
      Map<String, String> options = new HashMap<>(index.options());
      options.put(Analyzers.OPTION, found.iterator().next());
      return index.withOptions(Map.copyOf(options));
    }
    warn(index, found.iterator().next());
    return index;
  }

  private void warn(Index index, String other) {
    draft
        .ddl
        .statement()
        .notice(
            Notice.warning(
                SqlState.WARNING,
                "index %s serves only a MATCH that names the analyzer %s, because its columns have %s"
                    .formatted(Names.quote(index.name()), Analyzers.of(index), other)));
  }

  /// Applies `ALTER COLUMN ... SET (analyzer = ...)`, or `RESET`.
  void declare(Ddl.SetColumnOptions set) {
    Column column = draft.column(set.column());
    String name = requireNonNull(set.options().get(Analyzers.OPTION)).toLowerCase(Locale.ROOT);
    DerivedKind kind = draft.ddl.statement().derivedKind(Analyzers.INDEX_KIND);
    if (set.options().size() > 1 || !Analyzers.holdsText(column.type()) || kind == null) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE,
          kind == null
              ? "an analyzer needs dev.varve:varve-search on the class path"
              : "an analyzer is set on a text or JSON column, without other options");
    }
    if (set.reset()) {
      draft.changeHints(hints -> Analyzers.forget(hints, column));
      return;
    }
    kind.requireAnalyzer(name);
    draft.changeHints(hints -> hints.with(Entry.part(column), Analyzers.OPTION, name));
    Table table = draft.build();
    for (Index index : table.indexes()) {
      if (index.kind().equals(Analyzers.INDEX_KIND)
          && !Analyzers.of(index).equals(name)
          && Analyzers.columns(table, index).contains(draft.position(set.column()))) {
        warn(index, name);
      }
    }
  }
}
