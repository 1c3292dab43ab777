package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.syntax.Name;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A table or schema in a publication. Its entry lies in that schema, or in the table's.
///
/// @param target the id of the table or schema
/// @param slots those of the listed columns, in order; empty without a list
/// @param filter stored like the condition of a [Policy]
public record PublicationMember(
    int id, int publication, int target, List<Integer> slots, @Nullable StoredQuery filter)
    implements Definition {
  static String key(int publication, int target) {
    return "\0member " + publication + " " + target;
  }

  @Override
  public String name() {
    return key(publication, target);
  }

  @Override
  public EntryKind kind() {
    return EntryKind.PUBLICATION_MEMBER;
  }

  @Override
  public List<Dependency> dependencies() {
    List<Dependency> all = new ArrayList<>();
    all.add(Dependency.ownedBy(publication, Dependency.WHOLE));
    all.add(Dependency.ownedBy(target, Dependency.WHOLE));
    slots.forEach(slot -> all.add(new Dependency(target, slot, false)));
    if (filter != null) {
      all.addAll(filter.dependencies());
    }
    return all;
  }

  /// Returns the filter as a value of `pg_node_tree`, or null.
  public @Nullable String filterTree() {
    return filter == null
        ? null
        : new NodeTree(NodeTree.Kind.USING, Oids.of(id), 0).text(filter.sql());
  }

  /// Returns the filter's condition, which knows the columns by the names of [#filterColumns].
  public String condition() {
    String prefix = Policy.prefix(new Name(table().schema(), table().name(), 0));
    return requireNonNull(filter).sql().substring(prefix.length());
  }

  /// Returns the columns that the filter reads, with the names that they had when it was written.
  public List<StoredQuery.BoundColumn> filterColumns() {
    return table().columns().stream().filter(StoredQuery.BoundColumn::used).toList();
  }

  private StoredQuery.Binding table() {
    return requireNonNull(filter).bindings().stream()
        .filter(each -> each.id() == target)
        .findFirst()
        .orElseThrow();
  }

  void write(TaggedRecord.Writer out) {
    out.id(1, id)
        .id(2, publication)
        .id(3, target)
        .numbers(4, slots)
        .record(5, filter, EntryCodec::writeQuery);
  }

  static PublicationMember read(TaggedRecord.Reader in) {
    return new PublicationMember(
        in.integer(1),
        in.integer(2),
        in.integer(3),
        in.integers(4),
        in.optionalRecord(5, EntryCodec::readQuery));
  }
}
