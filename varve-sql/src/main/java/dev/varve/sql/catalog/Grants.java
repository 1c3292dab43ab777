package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNullElse;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The owner of an object and the privileges on it. [Rights] evaluates them.
///
/// @param owner null if the object belongs to the administrators
/// @param acl null until the first `GRANT` or `REVOKE`; [Securable#initial] applies until then
/// @param columns the privileges on single columns, by slot
public record Grants(@Nullable String owner, @Nullable Acl acl, Map<Integer, Acl> columns) {
  /// The role that stands for everyone.
  public static final String PUBLIC = "";

  /// The state of an administrator's new object.
  public static final Grants NONE = new Grants(null, null, Map.of());

  /// Returns the list that applies to the whole object.
  public Acl effective(Securable kind) {
    return acl != null ? acl : kind.initial();
  }

  /// Returns the list of a column.
  public Acl of(Column column) {
    return columns.getOrDefault(column.slot(), Acl.EMPTY);
  }

  /// Returns the name under which the owner appears.
  public String ownerName() {
    return owner != null ? owner : Role.DEFAULT;
  }

  /// Returns the name of a role in this object's lists.
  public String key(String role) {
    return role.equals(owner) ? Acl.OWNER : role;
  }

  /// Returns one of this object's lists with the owner's name in it.
  public Acl named(Acl list) {
    return list.move(Acl.OWNER, ownerName());
  }

  /// Replaces the list of the whole object.
  public Grants with(Acl list) {
    return new Grants(owner, list, columns);
  }

  /// Replaces the list of a column.
  public Grants with(int slot, Acl list) {
    Map<Integer, Acl> changed = new TreeMap<>(columns);
    changed.compute(slot, (_, _) -> list.items().isEmpty() ? null : list);
    return new Grants(owner, acl, changed);
  }

  /// Grants privileges in the owner's name.
  public Grants grant(Securable kind, String role, Set<Privilege> privileges) {
    return with(effective(kind).grant(key(role), Acl.OWNER, privileges, false));
  }

  /// Replaces the owner, whose privileges pass to the new one. Null stands for the administrators.
  public Grants withOwner(@Nullable String role) {
    Grants owned = new Grants(role, acl, columns);
    return role == null ? owned : owned.map(list -> list.move(role, Acl.OWNER));
  }

  /// Returns the owner, grantees and grantors.
  public Set<String> roles() {
    Set<String> roles = new TreeSet<>();
    Stream.concat(Stream.ofNullable(acl), columns.values().stream())
        .flatMap(list -> list.items().stream())
        .forEach(item -> roles.addAll(List.of(item.grantee(), item.grantor())));
    roles.add(requireNonNullElse(owner, PUBLIC));
    roles.removeAll(Set.of(PUBLIC, Acl.OWNER));
    return roles;
  }

  /// Renames a role.
  public Grants move(String from, String to) {
    return from.equals(owner) ? withOwner(to) : map(list -> list.move(from, key(to)));
  }

  /// Removes what a role other than the owner holds or has granted.
  public Grants without(String role) {
    return map(list -> list.without(role)).withoutOrphans();
  }

  /// Removes the grants of roles that have lost their grant option.
  public Grants withoutOrphans() {
    Acl whole = acl == null ? null : acl.withoutOrphans(Acl.EMPTY);
    Grants parts = map(list -> list.withoutOrphans(requireNonNullElse(whole, Acl.EMPTY)));
    return new Grants(owner, whole, parts.columns);
  }

  /// Forgets the privileges on columns that no longer exist.
  public Grants retaining(List<Column> present) {
    if (columns.isEmpty()) {
      return this;
    }
    Grants result = new Grants(owner, acl, Map.of());
    for (Column column : present) {
      result = result.with(column.slot(), of(column));
    }
    return result;
  }

  private Grants map(UnaryOperator<Acl> change) {
    Grants result = new Grants(owner, acl == null ? null : change.apply(acl), Map.of());
    for (Map.Entry<Integer, Acl> column : columns.entrySet()) {
      result = result.with(column.getKey(), change.apply(column.getValue()));
    }
    return result;
  }

  /// Writes the fields of a record.
  public void write(TaggedRecord.Writer out) {
    out.text(1, owner)
        .record(2, acl, (o, list) -> list.write(o))
        .records(
            3, columns.entrySet(), (o, each) -> each.getValue().write(o.number(2, each.getKey())));
  }

  /// Reads what [#write] wrote.
  public static Grants read(TaggedRecord.Reader in) {
    Map<Integer, Acl> columns = new TreeMap<>();
    in.records(3, each -> Map.entry(each.integer(2), Acl.read(each)))
        .forEach(each -> columns.put(each.getKey(), each.getValue()));
    return new Grants(in.optionalText(1), in.optionalRecord(2, Acl::read), columns);
  }
}
