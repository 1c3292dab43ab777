package dev.varve.sql.catalog;

import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/// A class of objects that have the same privileges. Names are stored.
@SuppressWarnings("ImmutableEnumChecker") // The sets are unmodifiable.
public enum Securable {
  TABLE('r', "arwdDxtm", ""),
  COLUMN('c', "arwx", ""),
  SEQUENCE('s', "rwU", ""),
  SCHEMA('n', "UC", ""),
  FUNCTION('f', "X", "X"),
  TYPE('T', "U", "U"),
  DATABASE('d', "CTc", "Tc"),
  LANGUAGE('l', "U", "U"),
  TABLESPACE('t', "C", ""),
  LARGE_OBJECT('L', "rw", "");

  private final char letter;
  private final Set<Privilege> possible;
  private final Set<Privilege> everyone;

  Securable(char letter, String possible, String everyone) {
    this.letter = letter;
    this.possible = privileges(possible);
    this.everyone = privileges(everyone);
  }

  private static Set<Privilege> privileges(String letters) {
    return Set.copyOf(
        Stream.of(Privilege.values()).filter(each -> letters.indexOf(each.letter()) >= 0).toList());
  }

  /// Returns the class of a kind of entry.
  public static Securable of(EntryKind kind) {
    return switch (kind) {
      case TABLE, VIEW, MATERIALIZED_VIEW -> TABLE;
      case SEQUENCE -> SEQUENCE;
      case SCHEMA -> SCHEMA;
      case DATABASE -> DATABASE;
      case ENUM, RANGE, COMPOSITE, DOMAIN -> TYPE;
      default -> FUNCTION;
    };
  }

  /// Returns the letter by which `acldefault` knows the class.
  public char letter() {
    return letter;
  }

  /// Returns the privileges that `ALL` stands for.
  public Set<Privilege> possible() {
    return possible;
  }

  /// Returns the list of a new object.
  public Acl initial() {
    return this == COLUMN
        ? Acl.EMPTY
        : Acl.EMPTY
            .grant(Grants.PUBLIC, Acl.OWNER, everyone, false)
            .grant(Acl.OWNER, Acl.OWNER, possible, false);
  }

  /// Returns whether every user holds a privilege on a new object.
  boolean isPublic(Privilege privilege) {
    return everyone.contains(privilege);
  }

  /// Returns the words for messages.
  public String noun() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
