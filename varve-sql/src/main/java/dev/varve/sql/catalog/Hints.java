package dev.varve.sql.catalog;

import dev.varve.sql.type.Collation;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The options that were declared for a table and its parts. The system tables show them, so that
/// tools find what they wrote. Storage options, and collations that order as the default does,
/// cannot change a result. The [Analyzers] of columns decide what `MATCH` finds.
///
/// @param parts names and values in their declared order, by [part][Entry#comments] of the entry
public record Hints(Map<String, Map<String, String>> parts) {
  /// Nothing was declared.
  public static final Hints NONE = new Hints(Map.of());

  /// The name of a column's collation among its hints.
  public static final String COLLATION = "collation";

  /// Returns the hints of a part.
  public Map<String, String> of(String part) {
    return parts.getOrDefault(part, Map.of());
  }

  /// Returns a column's declared collation if its type does not hold it, or else null.
  public @Nullable Collation collation(Column column) {
    String name = of(Entry.part(column)).get(COLLATION);
    return name == null ? null : Collation.named(name);
  }

  /// Returns a copy with a hint set, or removed if the value is null.
  public Hints with(String part, String name, @Nullable String value) {
    Map<String, String> values = new LinkedHashMap<>(of(part));
    values.remove(name);
    if (value != null) {
      values.put(name, value);
    }
    Map<String, Map<String, String>> changed = new TreeMap<>(parts);
    changed.compute(part, (_, _) -> values.isEmpty() ? null : values);
    return new Hints(changed);
  }

  /// Returns a copy without the columns and indexes that a table no longer has.
  public Hints retaining(Table table) {
    if (parts.isEmpty()) {
      return this;
    }
    Set<String> present = new HashSet<>(Set.of(Entry.SELF, ReplicaIdentity.PART));
    table.columns().forEach(column -> present.add(Entry.part(column)));
    table.indexes().forEach(index -> present.add(Entry.part(index)));
    Map<String, Map<String, String>> kept = new TreeMap<>(parts);
    kept.keySet().retainAll(present);
    return new Hints(kept);
  }

  void write(TaggedRecord.Writer out) {
    out.records(
        1,
        parts.entrySet(),
        (o, part) ->
            o.text(1, part.getKey())
                .records(
                    2,
                    part.getValue().entrySet(),
                    (p, hint) -> p.text(1, hint.getKey()).text(2, hint.getValue())));
  }

  static Hints read(TaggedRecord.Reader in) {
    return new Hints(
        EntryCodec.map(in.records(1, part -> Map.entry(part.text(1), readPart(part)))));
  }

  private static Map<String, String> readPart(TaggedRecord.Reader in) {
    Map<String, String> values = new LinkedHashMap<>();
    in.records(2, hint -> Map.entry(hint.text(1), hint.text(2)))
        .forEach(hint -> values.put(hint.getKey(), hint.getValue()));
    return values;
  }
}
