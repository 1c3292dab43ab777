package dev.varve.sql.catalog;

import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.Collation;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The result of `CREATE COLLATION`.
///
/// @param provider `icu`, `libc` or `builtin`, as declared; the order does not depend on it
public record UserCollation(Collation collation, String provider) implements Definition {
  static Catalog.Key key(int namespace, String name) {
    return new Catalog.Key(namespace, true, "collation\0" + name);
  }

  /// Returns the entry that has a name in a schema, or null.
  public static @Nullable Entry find(Schema schema, int namespace, String name) {
    return schema.catalog().find(key(namespace, name));
  }

  /// Returns the entry that a name means, or null.
  public static @Nullable Entry find(Schema schema, Name name) {
    return schema.candidates(name).stream()
        .map(namespace -> find(schema, namespace.id(), name.text()))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  /// Returns the built-in or user-defined collation with a name, or throws.
  public static Collation resolve(Schema schema, Name name) {
    boolean system = name.schema() == null || name.schema().equals(Namespace.PG_CATALOG.name());
    Collation builtIn = system ? Collation.named(name.text()) : null;
    if (builtIn != null) {
      return builtIn;
    }
    Entry entry = find(schema, name);
    if (entry == null) {
      throw new SqlException(
              SqlState.UNDEFINED_OBJECT,
              "collation " + Names.quote(name.qualified()) + " does not exist")
          .at(name.position());
    }
    return ((UserCollation) entry.definition()).collation();
  }

  /// Returns the provider that PostgreSQL has for a built-in collation.
  public static String provider(Collation collation) {
    String name = collation.name();
    return name.matches("unicode|.*-icu")
        ? "icu"
        : name.matches("ucs_basic|pg_.*") ? "builtin" : "libc";
  }

  /// Returns a collation's object identifier.
  public static long oid(Collation collation) {
    return collation.id() == 0 ? collation.builtInOid() : Oids.of(collation.id());
  }

  /// Returns a collation's name as SQL text that finds it under the schema's search path.
  public static String displayName(Schema schema, Collation collation) {
    Entry entry = schema.catalog().find(collation.id());
    return entry == null
            || (Collation.named(entry.name()) == null
                && find(schema, new Name(entry.name(), 0)) == entry)
        ? Parser.quote(collation.name())
        : schema.qualifiedName(entry);
  }

  static void write(TaggedRecord.Writer out, Collation collation) {
    out.id(1, collation.id())
        .text(2, collation.name())
        .text(3, collation.locale())
        .flag(4, !collation.deterministic());
  }

  static Collation read(TaggedRecord.Reader in) {
    return new Collation(in.integer(1), in.text(2), in.text(3), !in.flag(4));
  }

  @Override
  public int id() {
    return collation.id();
  }

  @Override
  public String name() {
    return collation.name();
  }

  @Override
  public EntryKind kind() {
    return EntryKind.COLLATION;
  }
}
