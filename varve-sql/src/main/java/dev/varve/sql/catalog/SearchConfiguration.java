package dev.varve.sql.catalog;

import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.textsearch.Language;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The result of `CREATE TEXT SEARCH CONFIGURATION`.
///
/// @param mappings the object identifiers of the dictionaries for each kind of token, by its number
public record SearchConfiguration(int id, String name, Map<Integer, List<Integer>> mappings)
    implements Definition {
  /// Returns the key of a configuration in a schema.
  public static Catalog.Key key(int namespace, String name) {
    return new Catalog.Key(namespace, true, "search configuration\0" + name);
  }

  /// Returns the entry that a name means, or null. A built-in configuration comes first.
  public static @Nullable Entry find(Schema schema, Name name) {
    return name.schema() == null && Language.find(Names.quote(name.text()), false) != null
        ? null
        : schema.candidates(name).stream()
            .map(home -> schema.catalog().find(key(home.id(), name.text())))
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
  }

  /// Returns the entry with an object identifier, or null.
  public static @Nullable Entry find(Schema schema, long oid) {
    Entry entry = schema.catalog().find(Oids.id(oid));
    return entry != null && entry.definition() instanceof SearchConfiguration ? entry : null;
  }

  @Override
  public EntryKind kind() {
    return EntryKind.TEXT_SEARCH_CONFIGURATION;
  }

  void write(TaggedRecord.Writer out) {
    out.id(1, id)
        .text(2, name)
        .records(
            3,
            mappings.entrySet(),
            (o, each) ->
                o.number(1, each.getKey())
                    .records(2, each.getValue(), (d, oid) -> d.number(1, oid)));
  }

  static SearchConfiguration read(TaggedRecord.Reader in) {
    return new SearchConfiguration(
        in.integer(1),
        in.text(2),
        EntryCodec.map(
            in.records(3, each -> Map.entry(each.integer(1), each.records(2, d -> d.integer(1))))));
  }
}
