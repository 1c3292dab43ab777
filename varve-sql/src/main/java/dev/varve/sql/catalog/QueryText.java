package dev.varve.sql.catalog;

import dev.varve.sql.catalog.StoredQuery.Binding;
import dev.varve.sql.catalog.StoredQuery.BoundColumn;
import dev.varve.sql.catalog.StoredQuery.Form;
import dev.varve.sql.catalog.StoredQuery.Mention;
import dev.varve.sql.syntax.Identifiers;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;

/// Writes a stored query as text that has the same meaning in a schema as it is now.
///
/// The text stays as it was written, except for the names that would now find something else. A
/// table whose columns have changed in a way that matters becomes a subquery with the old columns.
public final class QueryText {
  private QueryText() {}

  /// Returns the text of a view's query.
  public static String of(Schema schema, StoredQuery query) {
    return of(schema, query, Set.of());
  }

  /// Like [#of(Schema, StoredQuery)], and makes subqueries of the tables with the given ids.
  public static String of(Schema schema, StoredQuery query, Set<Integer> frozen) {
    Set<String> words = Identifiers.words(query.sql());
    Map<Integer, String> replacements = new TreeMap<>();
    for (Binding binding : query.bindings()) {
      if (binding.id() == 0) {
        continue;
      }
      Entry entry = schema.entry(binding.id());
      Entry found =
          schema
              .unchecked()
              .findOccupant(binding.type(), new Name(binding.schema(), binding.name(), 0));
      boolean moved =
          found == null || found.id() != entry.id() || !entry.name().equals(binding.name());
      String name = schema.displayName(entry);
      for (Mention mention : binding.mentions()) {
        boolean table = mention.form() == Form.TABLE || mention.form() == Form.ALIASED;
        boolean reshaped =
            table && (frozen.contains(entry.id()) || !hasSameColumns(binding, entry, words));
        if (moved || reshaped) {
          String text = reshaped ? subquery(binding, entry, name) : name;
          boolean alias =
              mention.form() == Form.TABLE && (reshaped || !entry.name().equals(binding.name()));
          replacements.put(
              mention.position(), alias ? text + " " + Parser.quote(binding.name()) : text);
        }
      }
    }
    return Identifiers.replace(query.sql(), replacements);
  }

  /// Columns added at the end matter only if the query has `*`, `NATURAL` or their names.
  private static boolean hasSameColumns(Binding binding, Entry entry, Set<String> words) {
    List<Column> now = entry.definition().columns();
    List<BoundColumn> then = binding.columns();
    for (int i = 0; i < Math.max(now.size(), then.size()); i++) {
      boolean same =
          i < now.size()
              && (i < then.size()
                  ? now.get(i).slot() == then.get(i).slot()
                      && now.get(i).name().equals(then.get(i).name())
                  : !words.contains("*")
                      && !words.contains("natural")
                      && !words.contains(now.get(i).name()));
      if (!same) {
        return false;
      }
    }
    return true;
  }

  private static String subquery(Binding binding, Entry entry, String name) {
    Map<Integer, String> present = new HashMap<>();
    entry.definition().columns().forEach(c -> present.put(c.slot(), Parser.quote(c.name())));
    StringJoiner list = new StringJoiner(", ", "(SELECT ", " FROM " + name + ")");
    for (BoundColumn column : binding.columns()) {
      String old = Parser.quote(column.name());
      String now = present.getOrDefault(column.slot(), "NULL");
      list.add(now.equals(old) ? old : now + " AS " + old);
    }
    return list.toString();
  }
}
