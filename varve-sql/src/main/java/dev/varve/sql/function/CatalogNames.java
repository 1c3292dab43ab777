package dev.varve.sql.function;

import static dev.varve.sql.type.ObjectIdType.REGCLASS;
import static dev.varve.sql.type.ObjectIdType.REGNAMESPACE;
import static dev.varve.sql.type.ObjectIdType.REGROLE;
import static dev.varve.sql.type.ObjectIdType.REGTYPE;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgObjects;
import dev.varve.sql.catalog.PgType;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.ObjectNames;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The names behind `regclass` and its relatives. The known functions are the built-in ones, and
/// the known roles are the owners of objects.
public record CatalogNames(Schema schema) implements ObjectNames {
  @Override
  public long oid(ObjectIdType kind, String text) {
    if (kind.equals(REGTYPE)) {
      return PgType.of(schema.type(Parser.parseType(text))).oid();
    }
    Name name = Name.parse(text);
    if (kind.equals(REGCLASS)) {
      return relation(name);
    }
    if (kind.equals(REGNAMESPACE)) {
      return Oids.of(schema.namespace(name.qualified(), -1).id());
    }
    boolean role = kind.equals(REGROLE);
    Long oid = role ? schema.pgObjects().role(name.qualified()) : function(name);
    if (oid == null) {
      throw new SqlException(
          role ? SqlState.UNDEFINED_OBJECT : SqlState.UNDEFINED_FUNCTION,
          (role ? "role " : "function ") + Names.quote(name.qualified()) + " does not exist");
    }
    return oid;
  }

  private long relation(Name name) {
    Table owner = schema.findIndexOwner(name);
    for (Index index : owner == null ? List.<Index>of() : owner.indexes()) {
      if (index.name().equals(name.text())) {
        return Oids.of(index);
      }
    }
    Entry entry = schema.relation(name);
    return entry.id() == 0 ? Oids.SYSTEM_TABLES.getOrDefault(name.text(), 0L) : Oids.of(entry.id());
  }

  private static @Nullable Long function(Name name) {
    return (name.schema() == null || name.schema().equals(Namespace.PG_CATALOG.name()))
            && functions().anyMatch(name.text()::equals)
        ? Oids.ofFunction(name.text())
        : null;
  }

  private static Stream<String> functions() {
    return Stream.concat(Builtins.ALL.keySet().stream(), PgType.inputFunctions().stream());
  }

  @Override
  public @Nullable String name(ObjectIdType kind, long oid) {
    if (kind.equals(REGCLASS)) {
      return relationName(oid);
    }
    if (kind.equals(REGTYPE)) {
      return typeName(oid, -1);
    }
    String name =
        kind.equals(REGNAMESPACE)
            ? schemaName(oid)
            : kind.equals(REGROLE)
                ? schema.pgObjects().role(oid)
                : functions().filter(each -> Oids.ofFunction(each) == oid).findAny().orElse(null);
    return name == null ? null : Parser.quote(name);
  }

  /// Returns a type's name as `format_type` writes it, or null.
  @Nullable String typeName(long oid, long modifier) {
    PgType builtIn = PgType.find(oid);
    if (builtIn != null) {
      return builtIn.format(modifier);
    }
    SqlType type =
        oid == SqlType.NULL.definition().identity().oid() ? SqlType.NULL : schema.findType(oid);
    return type == null ? null : UserTypes.declaration(schema, type);
  }

  private @Nullable String schemaName(long oid) {
    return Stream.concat(
            Namespace.SYSTEM.stream(),
            Stream.ofNullable(schema.catalog().find(Oids.id(oid))).map(Entry::definition))
        .filter(each -> each instanceof Namespace && Oids.of(each.id()) == oid)
        .map(each -> each.name())
        .findAny()
        .orElse(null);
  }

  private @Nullable String relationName(long oid) {
    int id = Oids.id(oid);
    if (id <= 0) {
      return Oids.SYSTEM_TABLES.entrySet().stream()
          .filter(table -> table.getValue() == oid)
          .map(Map.Entry::getKey)
          .findAny()
          .orElse(null);
    }
    if (Oids.of(id) == oid) {
      Entry entry = schema.catalog().find(id);
      return entry != null && entry.kind().isRelation() && schema.isVisible(entry)
          ? schema.displayName(entry)
          : null;
    }
    PgObjects.Relation index = schema.pgObjects().find(oid);
    if (index == null) {
      return null;
    }
    Entry found = schema.findOccupant(false, new Name(index.name(), -1));
    boolean onPath = found != null && found.id() == index.entry().id();
    return new Name(onPath ? null : schema.namespace(index.entry()).name(), index.name(), -1).sql();
  }
}
