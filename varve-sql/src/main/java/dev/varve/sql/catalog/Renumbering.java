package dev.varve.sql.catalog;

import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.ObjectId;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.RowValue;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.textsearch.LanguageType;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// Copies the entries of a database under new ids, which keep the order of the old ones. It encodes
/// and decodes each entry, and replaces what the codec writes with [TaggedRecord.Writer#id].
public final class Renumbering {
  private final Map<Integer, Integer> ids = new TreeMap<>();
  private final Map<Integer, Entry> copies = new HashMap<>();

  /// Copies all `entries` of the database `from` for the database `to`.
  public Renumbering(List<Entry> entries, int from, int to, IntSupplier newIds) {
    for (Entry entry : entries) {
      var _ = EntryCodec.encode(entry, id -> ids.computeIfAbsent(id, _ -> id));
    }
    ids.keySet().removeIf(id -> id <= 0 && id != Namespace.PUBLIC.id());
    ids.replaceAll((_, _) -> newIds.getAsInt());
    ids.put(from, to);
    Map<Integer, byte[]> records = new HashMap<>();
    entries.forEach(entry -> records.put(id(entry.id()), EntryCodec.encode(entry, this::id)));
    EntryCodec.decodeAll(records, EntryCodec::decode).forEach(copy -> copies.put(copy.id(), copy));
  }

  /// Returns the id that replaces one. Those of built-in objects stay.
  public int id(int old) {
    return ids.getOrDefault(old, old);
  }

  /// Returns the copy of an entry, or throws if its codec has left a link to the original database.
  public Entry copy(Entry entry) {
    Entry copy = copies.get(id(entry.id()));
    if (copy == null
        || copy.id() == entry.id()
        || copy.dependencies().stream().anyMatch(each -> ids.containsKey(each.on()))) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "the template's object " + Names.quote(entry.name()) + " cannot be copied");
    }
    if (entry.definition() instanceof Table from && copy.definition() instanceof Table to) {
      Map<String, Map<String, String>> hints = new TreeMap<>(copy.hints().parts());
      for (int i = 0; i < from.indexes().size(); i++) {
        String old = Entry.part(from.indexes().get(i));
        String part = Entry.part(to.indexes().get(i));
        copy = copy.withComment(old, null).withComment(part, entry.comments().get(old));
        if (ReplicaIdentity.of(entry).names(from.indexes().get(i))) {
          hints.put(ReplicaIdentity.PART, Map.of(ReplicaIdentity.NAME, part));
        }
        Map<String, String> declared = hints.remove(old);
        if (declared != null) {
          hints.put(part, declared);
        }
      }
      return copy.with(new Hints(hints));
    }
    return copy;
  }

  /// Returns whether [#redirect] can change a table's rows or the keys of its indexes.
  public static boolean redirects(Table table) {
    return table.columns().stream().anyMatch(column -> redirects(column.type()))
        || table.indexes().stream()
            .flatMap(index -> index.shape().expressions().values().stream())
            .anyMatch(part -> redirects(part.type()));
  }

  private static boolean redirects(SqlType type) {
    return type.definition() instanceof ObjectIdType
        || type.definition().equals(LanguageType.REGCONFIG)
        || (type.isArray() && redirects(type.element()))
        || (type.definition() instanceof RowType row
            && row.fields().stream().anyMatch(field -> redirects(field.type())));
  }

  /// Makes each `regclass` and the like among some values name the copy of its object. Returns
  /// whether any changed.
  public boolean redirect(@Nullable Object[] values) {
    boolean changed = false;
    for (int i = 0; i < values.length; i++) {
      Object old = values[i];
      if (old instanceof LanguageType.Value(LanguageType kind, int configuration)) {
        values[i] = new LanguageType.Value(kind, (int) Oids.renumbered(configuration, this::id));
      } else if (old instanceof ObjectId(ObjectIdType type, long oid, String name)) {
        values[i] = new ObjectId(type, Oids.renumbered(oid, this::id), name);
      } else if (old instanceof ArrayValue array) {
        @Nullable Object[] elements = array.elements().toArray();
        values[i] = redirect(elements) ? array.with(array.type(), elements) : old;
      } else if (old instanceof RowValue row) {
        @Nullable Object[] fields = Arrays.copyOf(row.fields(), row.fields().length);
        values[i] = redirect(fields) ? new RowValue(row.definition(), fields) : old;
      }
      changed |= values[i] != old;
    }
    return changed;
  }
}
