package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.TypeName;
import dev.varve.sql.type.Collation;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.DomainType;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Types;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Relates catalog entries to the types that they define: enums, ranges, composite types, domains,
/// and the row types of tables and views.
public final class UserTypes {
  /// The names of built-in types in SQL that are not their names in `pg_type`.
  private static final Set<String> KEYWORDS =
      Set.of(
          "bigint",
          "boolean",
          "char",
          "character",
          "dec",
          "decimal",
          "float",
          "int",
          "integer",
          "name",
          "oid",
          "real",
          "smallint",
          "varchar");

  /// The domains of `information_schema`, which are other names for their base types.
  private static final Map<String, String> STANDARD_DOMAINS =
      Map.of(
          "cardinal_number",
          "integer",
          "character_data",
          "varchar",
          "sql_identifier",
          "name",
          "time_stamp",
          "timestamptz",
          "yes_or_no",
          "varchar");

  private UserTypes() {}

  static DataType.Identity identity(int id, String name, int length) {
    int oid = Math.toIntExact(Oids.ofType(id));
    return new DataType.Identity(name, oid, oid + 1, length);
  }

  /// Returns the type that an entry defines.
  public static SqlType of(Definition definition) {
    String name = Parser.quote(definition.name());
    DataType.Identity identity = identity(definition.id(), definition.name(), -1);
    return switch (definition) {
      case UserRange range -> range.type();
      case Enumeration enumeration -> enumeration.labels().type();
      case Domain domain ->
          new DomainType(name, identity.oid(), identity.arrayOid(), domain.base()).type();
      default ->
          new RowType(
                  identity,
                  name,
                  definition.columns().stream()
                      .map(c -> new RowType.Field(c.name(), c.type(), c.slot()))
                      .toList())
              .type();
    };
  }

  /// Returns the id of the entry that defines a type or its elements, or 0 for a built-in type.
  public static int id(SqlType type) {
    SqlType named = type.domain() == null && type.isArray() ? type.element() : type;
    int oid = named.domain() != null ? named.domain().oid() : named.definition().identity().oid();
    return Math.max(0, Oids.id(oid));
  }

  /// Returns the version of a type that a schema has, or the type itself if it has none.
  public static SqlType current(Schema schema, SqlType type) {
    Entry entry = id(type) == 0 ? null : schema.catalog().find(id(type));
    if (entry == null) {
      return type;
    }
    SqlType current = of(entry.definition());
    return type.domain() == null && type.isArray() ? current.array() : current;
  }

  /// Returns whether a type is the one that an entry defines, or is built from it.
  public static boolean contains(SqlType type, int id) {
    return anyPart(type, part -> id(part) == id);
  }

  /// Returns whether a type, or any type that it is built from, passes a test.
  public static boolean anyPart(SqlType type, Predicate<SqlType> test) {
    return anyPart(type, test, new HashSet<>());
  }

  /// Each named row type is searched once, since a few of them can describe a huge tree.
  private static boolean anyPart(SqlType type, Predicate<SqlType> test, Set<Integer> seen) {
    if (test.test(type)) {
      return true;
    }
    if (type.domain() != null) {
      return anyPart(type.domain().base(), test, seen);
    }
    return type.isArray()
        ? anyPart(type.element(), test, seen)
        : type.definition() instanceof RowType row
            && (row.isAnonymous() || seen.add(id(type)))
            && row.fields().stream().anyMatch(field -> anyPart(field.type(), test, seen));
  }

  /// Returns what a column of a type depends on.
  public static List<Dependency> dependencies(SqlType type) {
    int id = id(type);
    Collation collation = id == 0 ? Collation.of(type) : null;
    if (collation != null && collation.id() != 0) {
      return List.of(Dependency.on(collation.id()));
    }
    return id == 0 ? List.of() : List.of(Dependency.onType(id));
  }

  /// Returns the built-in or user-defined type with an object identifier, or null.
  public static @Nullable SqlType find(long oid, IntFunction<@Nullable Entry> entries) {
    int id = Oids.id(oid);
    if (id <= 0) {
      PgType builtIn = PgType.find(oid);
      return builtIn == null ? null : builtIn.declared();
    }
    Entry entry = oid < Oids.ofType(id) ? null : entries.apply(id);
    if (entry == null || !entry.kind().isType()) {
      return null;
    }
    SqlType type = of(entry.definition());
    return oid == Oids.ofType(id) ? type : type.array();
  }

  /// Returns the entry that a type's name means, or null if it is built in or unknown. PostgreSQL's
  /// types come first. Varve's further aliases, such as `string`, and the types of extensions yield
  /// to a user's type. Only those of recent extensions also yield to a table.
  public static @Nullable Entry findEntry(Schema schema, TypeName name) {
    SqlType builtIn = name.schema() == null ? Types.find(name.name()) : null;
    ExtensionKind extension = builtIn == null ? null : ExtensionKind.of(builtIn);
    boolean recent = builtIn != null && TypeName.YIELDING.contains(name.name());
    if (builtIn != null
        && extension == null
        && !recent
        && (KEYWORDS.contains(name.name())
            || builtIn.definition().identity().name().equals(name.name()))) {
      return null;
    }
    Entry entry = schema.findOccupant(true, new Name(name.schema(), name.name(), name.position()));
    if (ExtensionKind.isRecent(builtIn) || recent) {
      return entry;
    }
    return builtIn != null && entry != null && !entry.kind().isDeclaredType() ? null : entry;
  }

  /// Resolves a type's name, given the entry that it means, if any.
  public static SqlType resolve(Schema schema, TypeName name, @Nullable Entry entry) {
    SqlType type = withoutCollation(schema, name, entry);
    return name.collation() == null
        ? type
        : UserCollation.resolve(schema, name.collation()).apply(type);
  }

  private static SqlType withoutCollation(Schema schema, TypeName name, @Nullable Entry entry) {
    if (entry == null
        && Namespace.INFORMATION_SCHEMA.name().equals(name.schema())
        && STANDARD_DOMAINS.containsKey(name.name())) {
      return new TypeName(
              null,
              requireNonNull(STANDARD_DOMAINS.get(name.name())),
              name.arguments(),
              name.array(),
              name.position())
          .builtIn();
    }
    if (entry == null && name.schema() != null) {
      SqlType builtIn = Types.find(name.name());
      ExtensionKind extension = builtIn == null ? null : ExtensionKind.of(builtIn);
      if ((extension == null ? Namespace.PG_CATALOG : extension.home(schema))
          .name()
          .equals(name.schema())) {
        return new TypeName(null, name.name(), name.arguments(), name.array(), name.position())
            .builtIn();
      }
      var _ = schema.namespace(name.schema(), name.position());
    }
    if (entry == null) {
      return name.builtIn();
    }
    if (!name.arguments().isEmpty()) {
      throw new SqlException(
              SqlState.SYNTAX_ERROR, "type " + Parser.quote(name.name()) + " takes no modifier")
          .at(name.position());
    }
    SqlType type = of(entry.definition());
    return name.array() ? type.array() : type;
  }

  /// Returns SQL text that means a type under the schema's search path.
  public static String declaration(Schema schema, SqlType type) {
    Entry entry = schema.catalog().find(id(type));
    if (entry == null) {
      return prefix(schema, type) + type;
    }
    return schema.displayName(entry) + (type.domain() == null && type.isArray() ? "[]" : "");
  }

  /// Returns `pg_catalog.` if a user's type or table hides a built-in type, and otherwise nothing.
  public static String prefix(Schema schema, SqlType builtIn) {
    String name = (builtIn.isArray() ? builtIn.element() : builtIn).name();
    return TypeName.YIELDING.contains(name)
            && findEntry(schema, new TypeName(name, List.of(), 0)) != null
        ? "pg_catalog."
        : "";
  }
}
