package dev.varve.sql.plan.deparse;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.bind.Meanings;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.Spelling;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Writes one `FROM` clause. Its aliases are chosen first, because the select list needs them.
final class FromWriter {
  private final ExprWriter exprs;
  private final Meanings meanings;
  private final Layout layout;
  private final Schema schema;
  private final IdentityHashMap<Query.From, String> aliases = new IdentityHashMap<>();

  FromWriter(ExprWriter exprs) {
    this.exprs = exprs;
    meanings = exprs.meanings;
    layout = exprs.layout;
    schema = exprs.types.schema();
  }

  /// Chooses the names of an entry and of its columns.
  void declare(Query.From from) {
    switch (from) {
      case Query.Named f -> {
        Entry entry = entry(f);
        boolean own = entry != null && f.alias().position() == f.name().position();
        declare(f, f.alias().text(), own ? requireNonNull(entry).name() : f.alias().text());
        if (entry != null) {
          followRenames(f, entry);
        }
      }
      case Query.Derived f ->
          declare(
              f,
              f.alias().text(),
              f.alias().text().isEmpty() ? "unnamed_subquery" : f.alias().text());
      case Query.Functions f -> {
        String alias =
            f.alias() != null ? f.alias().text() : Meanings.nameOf(f.items().getFirst().call());
        declare(f, alias, alias);
      }
      case Query.Sampled f -> declare(f.table());
      case Query.Aliased f -> {
        declare(f.from());
        declare(f, f.alias().text(), f.alias().text());
      }
      case Query.Join f -> {
        declare(f.left());
        declare(f.right());
        for (Meanings.Source merged : merged(f)) {
          meanings.columns(f.kind() == Query.JoinKind.RIGHT ? f.right() : f.left()).stream()
              .filter(side -> side.name().equals(merged.name()) && f.kind() != Query.JoinKind.FULL)
              .findFirst()
              .ifPresent(side -> exprs.aliases.showLike(merged, side));
        }
      }
    }
  }

  private void declare(Query.From from, String written, String wanted) {
    String alias = exprs.aliases.add(written, wanted);
    aliases.put(from, alias);
    meanings.columns(from).stream()
        .filter(column -> column.table().equals(written))
        .forEach(column -> exprs.aliases.show(column, alias, column.name()));
  }

  /// Returns the columns that a join's `USING` or `NATURAL` merges.
  private List<Meanings.Source> merged(Query.Join join) {
    int own =
        meanings.columns(join).size()
            - meanings.columns(join.left()).size()
            - meanings.columns(join.right()).size();
    return meanings.columns(join).subList(0, Math.max(0, own));
  }

  /// Returns null for a system table and for an entry of `WITH`.
  private @Nullable Entry entry(Query.Named from) {
    StoredQuery.Binding binding = meanings.binding(from.name().position());
    return binding == null || binding.id() == 0 ? null : schema.entry(binding.id());
  }

  private void followRenames(Query.Named from, Entry entry) {
    List<StoredQuery.BoundColumn> then =
        requireNonNull(meanings.binding(from.name().position())).columns();
    List<Column> now = entry.definition().columns();
    List<Meanings.Source> columns = meanings.columns(from);
    for (int i = 0; i < Math.min(then.size(), columns.size()); i++) {
      int slot = then.get(i).slot();
      if (i < from.columns().size()) {
        continue;
      }
      Meanings.Source column = columns.get(i);
      now.stream()
          .filter(each -> each.slot() == slot)
          .forEach(each -> exprs.aliases.show(column, alias(from), each.name()));
    }
  }

  private String alias(Query.From from) {
    return requireNonNull(aliases.get(from));
  }

  /// Writes the clause without its keyword.
  String writeList(Query.From from) {
    if (from instanceof Query.Join join && isComma(join)) {
      String left = writeList(join.left());
      return left + "," + layout.clause("", 4) + write(join.right());
    }
    return write(from);
  }

  private boolean isComma(Query.Join join) {
    return join.on() == null
        && join.using().isEmpty()
        && !join.natural()
        && !Spelling.wordAt(exprs.sql, join.position()).equals("cross");
  }

  private String write(Query.From from) {
    return switch (from) {
      case Query.Named f -> {
        Entry entry = entry(f);
        String own = entry == null ? f.name().text() : entry.name();
        String name =
            entry != null
                ? (schema.isOnPath(entry)
                        ? ""
                        : Spelling.name(schema.namespace(entry).name()) + ".")
                    + Spelling.name(own)
                : systemName(f.name());
        yield (f.only() ? "ONLY " : "")
            + (alias(f).equals(own) && f.columns().isEmpty()
                ? name
                : name + alias(f, !f.columns().isEmpty()));
      }
      case Query.Derived f ->
          (f.lateral() ? "LATERAL (" : "(")
              + new QueryWriter(exprs, List.of(), true).write(f.query())
              + ")"
              + alias(f, !f.columns().isEmpty());
      case Query.Functions f -> functions(f);
      case Query.Sampled f ->
          write(f.table())
              + " TABLESAMPLE bernoulli ("
              + exprs.write(f.percent()).text()
              + (f.seed() == null ? "" : ") REPEATABLE (" + exprs.write(f.seed()).text())
              + ")";
      case Query.Aliased f -> {
        if (f.onlyUsing() || !(f.from() instanceof Query.Join join)) {
          throw new Unwritable();
        }
        yield "(" + join(join) + ")" + alias(f, !f.columns().isEmpty());
      }
      case Query.Join f -> layout.pretty ? join(f) : "(" + join(f) + ")";
    };
  }

  private String systemName(Name name) {
    StoredQuery.Binding binding = meanings.binding(name.position());
    return binding == null || Namespace.PG_CATALOG.name().equals(name.schema())
        ? Spelling.name(name.text())
        : name.sql();
  }

  private String alias(Query.From from, boolean withColumns) {
    return " "
        + Spelling.name(alias(from))
        + (withColumns
            ? present(from).stream()
                .map(column -> Spelling.name(exprs.aliases.name(column)))
                .collect(Collectors.joining(", ", "(", ")"))
            : "");
  }

  /// Returns an entry's columns without those that its table has dropped.
  private List<Meanings.Source> present(Query.From from) {
    List<Meanings.Source> columns = meanings.columns(from);
    if (!(from instanceof Query.Named named) || entry(named) == null) {
      return columns;
    }
    List<StoredQuery.BoundColumn> then =
        requireNonNull(meanings.binding(named.name().position())).columns();
    List<Integer> slots =
        requireNonNull(entry(named)).definition().columns().stream().map(Column::slot).toList();
    List<Meanings.Source> kept = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      int position = i < then.size() ? slots.indexOf(then.get(i).slot()) : kept.size();
      if (position == kept.size()) {
        kept.add(columns.get(i));
      } else if (position >= 0) {
        throw new Unwritable();
      }
    }
    if (kept.isEmpty()) {
      throw new Unwritable();
    }
    return kept;
  }

  private String functions(Query.Functions from) {
    List<String> calls = new ArrayList<>();
    boolean lateral = false;
    boolean single = from.items().size() == 1 && !from.ordinality();
    String definitions = "";
    int before = exprs.aliases.reads;
    for (Query.FunctionItem item : from.items()) {
      definitions = item.columns().isEmpty() ? "" : definitions(from, item);
      calls.add(
          exprs.write(item.call()).text()
              + (single || definitions.isEmpty() ? "" : " AS " + definitions));
      lateral |= exprs.aliases.reads > before;
    }
    boolean plain = calls.size() == 1 && (single || definitions.isEmpty());
    return (lateral ? "LATERAL " : "")
        + (plain ? calls.getFirst() : "ROWS FROM(" + String.join(", ", calls) + ")")
        + (from.ordinality() ? " WITH ORDINALITY" : "")
        + (single && !definitions.isEmpty() ? alias(from, false) + definitions : alias(from, true));
  }

  private String definitions(Query.Functions from, Query.FunctionItem item) {
    StringJoiner text = new StringJoiner(", ", "(", ")");
    for (Query.ColumnDefinition column : item.columns()) {
      SqlType type =
          meanings.columns(from).stream()
              .filter(each -> each.name().equals(column.name().text()))
              .findFirst()
              .orElseThrow(Unwritable::new)
              .column()
              .type();
      text.add(Spelling.name(column.name().text()) + " " + exprs.types.name(type));
    }
    return text.toString();
  }

  private String join(Query.Join join) {
    List<Meanings.Source> merged = merged(join);
    for (Meanings.Source column :
        Rels.concat(meanings.columns(join.left()), meanings.columns(join.right()))) {
      if (merged.stream().anyMatch(each -> each.name().equals(column.name()))
          && !exprs.aliases.name(column).equals(column.name())) {
        throw new Unwritable();
      }
    }
    boolean cross = join.on() == null && merged.isEmpty() && join.kind() == Query.JoinKind.INNER;
    String keyword =
        cross
            ? "CROSS "
            : join.kind() == Query.JoinKind.INNER ? "" : join.kind().name().replace('_', ' ') + " ";
    String left = write(join.left());
    String right = write(join.right());
    String on = join.on() == null ? "true" : exprs.condition(join.on()).text();
    return left
        + layout.clause(" " + keyword + "JOIN ", 4)
        + (layout.pretty && join.right() instanceof Query.Join ? "(" + right + ")" : right)
        + (cross
            ? ""
            : merged.isEmpty()
                ? " ON " + (layout.pretty ? on : "(" + on + ")")
                : merged.stream()
                    .map(column -> Spelling.name(column.name()))
                    .collect(Collectors.joining(", ", " USING (", ")")));
  }
}
