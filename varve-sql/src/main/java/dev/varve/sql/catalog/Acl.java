package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNullElse;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// An access control list: who has granted what to whom. Every change creates a new instance.
public record Acl(List<Item> items) {
  /// The name that stands for the object's owner. No role can have it.
  public static final String OWNER = "\0";

  /// The list that grants nothing.
  public static final Acl EMPTY = new Acl(List.of());

  /// The privileges that one role has granted to another.
  ///
  /// @param grantable those of the privileges that have the grant option
  public record Item(
      String grantee, String grantor, Set<Privilege> privileges, Set<Privilege> grantable) {

    /// Returns the item as an `aclitem`, such as `ann=r*w/bob`.
    public String text() {
      StringBuilder text = new StringBuilder(quote(grantee)).append('=');
      for (Privilege privilege : new TreeSet<>(privileges)) {
        text.append(privilege.letter()).append(grantable.contains(privilege) ? "*" : "");
      }
      return text.append('/').append(quote(grantor)).toString();
    }

    private static String quote(String name) {
      return name.matches("\\w*") ? name : '"' + name.replace("\"", "\"\"") + '"';
    }
  }

  /// Adds privileges, and if `option` is set the right to grant them.
  public Acl grant(String grantee, String grantor, Set<Privilege> privileges, boolean option) {
    List<Item> changed = new ArrayList<>(items);
    int at = indexOf(grantee, grantor);
    Item old = at < 0 ? new Item(grantee, grantor, Set.of(), Set.of()) : changed.remove(at);
    Set<Privilege> grantable = option ? union(old.grantable, privileges) : old.grantable;
    changed.add(
        at < 0 ? changed.size() : at,
        new Item(grantee, grantor, union(old.privileges, privileges), grantable));
    return without(changed);
  }

  /// Removes privileges, or only their grant option.
  public Acl revoke(String grantee, String grantor, Set<Privilege> privileges, boolean onlyOption) {
    int at = indexOf(grantee, grantor);
    if (at < 0) {
      return this;
    }
    List<Item> changed = new ArrayList<>(items);
    Item old = changed.get(at);
    Set<Privilege> held = onlyOption ? old.privileges : minus(old.privileges, privileges);
    changed.set(at, new Item(grantee, grantor, held, minus(old.grantable, privileges)));
    return without(changed);
  }

  /// Removes the grants that no chain of grant options connects with the owner.
  ///
  /// @param outer for a column's list, that of its relation
  Acl withoutOrphans(Acl outer) {
    Map<String, Set<Privilege>> options = new HashMap<>();
    options.put(OWNER, EnumSet.allOf(Privilege.class));
    outer.items.forEach(
        item -> options.computeIfAbsent(item.grantee, _ -> new TreeSet<>()).addAll(item.grantable));
    for (boolean grown = true; grown; ) {
      grown = false;
      for (Item item : items) {
        Set<Privilege> passed =
            common(item.grantable, options.getOrDefault(item.grantor, Set.of()));
        grown |= options.computeIfAbsent(item.grantee, _ -> new TreeSet<>()).addAll(passed);
      }
    }
    Acl result = this;
    for (Item item : items) {
      Set<Privilege> lost = minus(item.privileges, options.getOrDefault(item.grantor, Set.of()));
      result = result.revoke(item.grantee, item.grantor, lost, false);
    }
    return result;
  }

  /// Returns the privileges that one role may grant.
  public Set<Privilege> grantable(String grantee) {
    Set<Privilege> all = new TreeSet<>();
    items.stream().filter(i -> i.grantee.equals(grantee)).forEach(i -> all.addAll(i.grantable));
    return all;
  }

  /// Returns whether a role is a grantee or a grantor.
  public boolean mentions(String role) {
    return items.stream().anyMatch(item -> item.grantee.equals(role) || item.grantor.equals(role));
  }

  /// Removes what a role holds and what it has granted.
  public Acl without(String role) {
    List<Item> rest = new ArrayList<>(items);
    rest.removeIf(item -> item.grantee.equals(role) || item.grantor.equals(role));
    return without(rest);
  }

  private static Acl without(List<Item> items) {
    return new Acl(items.stream().filter(item -> !item.privileges.isEmpty()).toList());
  }

  /// Replaces one role with another, and merges the items that then coincide.
  public Acl move(String from, String to) {
    Acl result = EMPTY;
    for (Item item : items) {
      result =
          result.plus(
              new Item(
                  item.grantee.equals(from) ? to : item.grantee,
                  item.grantor.equals(from) ? to : item.grantor,
                  item.privileges,
                  item.grantable));
    }
    return result;
  }

  /// Adds an item's privileges.
  public Acl plus(Item item) {
    return grant(item.grantee, item.grantor, item.privileges, false)
        .grant(item.grantee, item.grantor, item.grantable, true);
  }

  private int indexOf(String grantee, String grantor) {
    for (int i = 0; i < items.size(); i++) {
      if (items.get(i).grantee.equals(grantee) && items.get(i).grantor.equals(grantor)) {
        return i;
      }
    }
    return -1;
  }

  private static Set<Privilege> union(Set<Privilege> a, Set<Privilege> b) {
    return Stream.concat(a.stream(), b.stream()).collect(Collectors.toUnmodifiableSet());
  }

  private static Set<Privilege> minus(Set<Privilege> a, Set<Privilege> b) {
    return a.stream().filter(each -> !b.contains(each)).collect(Collectors.toUnmodifiableSet());
  }

  private static Set<Privilege> common(Set<Privilege> a, Set<Privilege> b) {
    return minus(a, minus(a, b));
  }

  void write(TaggedRecord.Writer out) {
    out.records(
        1,
        items,
        (o, item) ->
            o.text(1, item.grantee.equals(OWNER) ? null : item.grantee)
                .text(2, item.grantor.equals(OWNER) ? null : item.grantor)
                .texts(3, EntryCodec.names(item.privileges))
                .texts(4, EntryCodec.names(item.grantable)));
  }

  static Acl read(TaggedRecord.Reader in) {
    return new Acl(
        in.records(
            1,
            item ->
                new Item(
                    requireNonNullElse(item.optionalText(1), OWNER),
                    requireNonNullElse(item.optionalText(2), OWNER),
                    EntryCodec.constants(item, 3, Privilege.class),
                    EntryCodec.constants(item, 4, Privilege.class))));
  }
}
