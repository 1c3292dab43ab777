package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Enumeration;
import dev.varve.sql.catalog.Policy;
import dev.varve.sql.catalog.Routine;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.catalog.Trigger;
import dev.varve.sql.catalog.View;
import dev.varve.sql.plan.bind.Binder;
import dev.varve.sql.syntax.Identifiers;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Renames an enum's label, also where views, routines, triggers and stored expressions have it as
/// a string.
///
/// A string stands for the label if the text fails to bind with a string that is no label there.
record LabelRename(DdlContext ddl, Entry type, String from, String to) {
  void apply(Enumeration renamed) {
    Schema before = ddl.schema();
    TypeChanges changes = new TypeChanges(ddl);
    ddl.editor().set(before.with(renamed));
    List<Integer> affected = changes.readers(changes.update(type));
    for (int id : affected) {
      rewrite(before, id);
    }
    for (int id : affected) {
      Entry entry = ddl.schema().entry(id);
      StoredQuery query = entry.query();
      if (query != null && !query.exact()) {
        changes.verify(before, id, type.id());
        ddl.put(withQuery(entry, binder(ddl.schema()).refine(query)));
      } else if (entry.definition() instanceof Routine || entry.definition() instanceof Trigger) {
        ddl.put(
            entry.with(
                RoutineTexts.replace(
                    ddl.schema(),
                    entry.definition(),
                    text ->
                        text.query().exact()
                            ? text.query()
                            : text.resolve(binder(ddl.schema()), text.query().sql()))));
      }
    }
    for (int id : affected) {
      if (ddl.schema().entry(id).definition() instanceof Policy policy) {
        ddl.put(
            ddl.schema()
                .entry(id)
                .with(
                    policy.with(renamed(before, policy.using()), renamed(before, policy.check()))));
      }
    }
    affected.forEach(id -> changes.verify(before, id, type.id()));
  }

  private @Nullable StoredQuery renamed(Schema before, @Nullable StoredQuery condition) {
    if (condition == null) {
      return null;
    }
    String sql =
        renamed(
            condition.sql(),
            trial -> binder(before).refine(new StoredQuery(trial, condition.bindings(), false)));
    return binder(ddl.schema()).refine(new StoredQuery(sql, condition.bindings(), false));
  }

  private void rewrite(Schema before, int id) {
    Entry old = before.entry(id);
    Map<String, String> texts = new HashMap<>();
    for (StoredExpressions.Text text : StoredExpressions.of(old.definition())) {
      texts.put(text.key(), renamed(text.sql(), sql -> text.with(sql).check(ddl, before)));
    }
    Entry entry = ddl.schema().entry(id);
    entry =
        entry.with(
            StoredExpressions.replace(
                ddl, entry, text -> texts.getOrDefault(text.key(), text.sql())));
    entry =
        entry.with(
            RoutineTexts.replace(before, entry.definition(), text -> renamedText(before, text)));
    StoredQuery query = old.query();
    if (query != null) {
      String sql =
          renamed(
              query.sql(),
              trial -> binder(before).refine(new StoredQuery(trial, query.bindings(), false)));
      // The offsets in the bindings are refined once every view has its new text.
      entry =
          sql.equals(query.sql())
              ? entry
              : withQuery(entry, new StoredQuery(sql, query.bindings(), false));
    }
    ddl.put(entry);
  }

  private StoredQuery renamedText(Schema before, RoutineTexts.Text text) {
    StoredQuery query = text.query();
    String sql = renamed(query.sql(), trial -> text.check(binder(before), trial));
    return sql.equals(query.sql()) ? query : new StoredQuery(sql, query.bindings(), false);
  }

  private static Entry withQuery(Entry entry, StoredQuery query) {
    return entry.definition() instanceof View view
        ? entry.with(view.withQuery(query))
        : entry.withSource(query);
  }

  private Binder binder(Schema schema) {
    return new Binder(schema, ddl.functions(), List.of());
  }

  private String renamed(String sql, Consumer<String> bindBefore) {
    Map<Integer, String> labels = new HashMap<>();
    String prefix =
        "invalid input value for enum " + ((Enumeration) type.definition()).labels() + ":";
    for (Map.Entry<Integer, String> string : Identifiers.strings(sql).entrySet()) {
      String changed = relabelled(string.getValue());
      if (changed == null) {
        continue;
      }
      try {
        bindBefore.accept(Identifiers.replace(sql, Map.of(string.getKey(), changed)));
      } catch (SqlException e) {
        if (e.reason().contains(prefix)) {
          labels.put(string.getKey(), changed);
        }
      }
    }
    return Identifiers.replace(sql, labels);
  }

  /// Renames a string that is the label or an array with it, and returns null for any other.
  private @Nullable String relabelled(String text) {
    if (text.equals(from)) {
      return to;
    }
    try {
      ArrayValue array = (ArrayValue) Casts.convert(text, SqlType.TEXT.array());
      @Nullable Object[] labels =
          array.elements().stream().map(e -> from.equals(e) ? to : e).toArray();
      return array.elements().contains(from)
          ? Values.toText(array.with(array.type(), labels))
          : null;
    } catch (SqlException _) {
      return null;
    }
  }
}
