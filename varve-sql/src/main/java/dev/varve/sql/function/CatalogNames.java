package dev.varve.sql.function;

import static dev.varve.sql.type.ObjectIdType.REGCLASS;
import static dev.varve.sql.type.ObjectIdType.REGNAMESPACE;
import static dev.varve.sql.type.ObjectIdType.REGTYPE;

import dev.varve.sql.catalog.Caller;
import dev.varve.sql.catalog.CounterSequence;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.ExtensionKind;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgRelation;
import dev.varve.sql.catalog.PgType;
import dev.varve.sql.catalog.Rights;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.SearchConfiguration;
import dev.varve.sql.catalog.SystemTable;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.UserCollation;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.TypeName;
import dev.varve.sql.type.Collation;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.ObjectNames;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Types;
import dev.varve.sql.type.textsearch.LanguageType;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The names behind `regclass` and its relatives.
public record CatalogNames(Schema schema, Caller caller) implements ObjectNames {
  /// Creates the names without a server's users.
  public CatalogNames(Schema schema) {
    this(schema, Caller.EMBEDDED);
  }

  @Override
  public long oid(ObjectIdType kind, String text) {
    if (kind.equals(REGTYPE)) {
      return type(text);
    }
    if (RoutineNames.reads(kind)) {
      return new RoutineNames(schema).oid(kind, text);
    }
    Name name = Name.parse(text);
    if (kind.equals(REGCLASS)) {
      return relation(name);
    }
    if (kind.equals(ObjectIdType.REGCOLLATION)) {
      return UserCollation.oid(UserCollation.resolve(schema, name));
    }
    if (kind.equals(REGNAMESPACE)) {
      return Oids.of(schema.namespace(name.qualified(), -1).id());
    }
    return Role.oid(rights().require(name.qualified()).name());
  }

  private long type(String text) {
    TypeName name = Parser.parseType(text);
    for (Map.Entry<Long, String> pseudo : PgType.PSEUDO.entrySet()) {
      if (name.schema() == null && !name.array() && pseudo.getValue().equals(name.name())) {
        return pseudo.getKey();
      }
    }
    if (Types.find(name.name()) == null && UserTypes.findEntry(schema, name) == null) {
      Entry system = schema.findRelation(new Name(name.schema(), name.name(), 0));
      if (system != null && system.id() == 0) {
        return SystemTable.of((Table) system.definition()).rowType() + (name.array() ? 1 : 0);
      }
    }
    return PgType.of(schema.type(name)).oid();
  }

  private Rights rights() {
    return new Rights(schema.catalog(), caller);
  }

  private @Nullable String roleName(long oid) {
    Role role = rights().find(oid);
    return role == null ? null : role.name();
  }

  private long relation(Name name) {
    CounterSequence counter = CounterSequence.find(schema, name);
    if (counter != null) {
      return counter.oid();
    }
    Table owner = schema.findIndexOwner(name);
    for (Index index : owner == null ? List.<Index>of() : owner.indexes()) {
      if (index.name().equals(name.text())) {
        return Oids.of(index);
      }
    }
    Entry entry = schema.relation(name);
    return entry.id() == 0 ? Oids.of(entry) : Oids.of(entry.id());
  }

  @Override
  public @Nullable String name(ObjectIdType kind, long oid) {
    if (oid == 0) {
      return null;
    }
    if (kind.equals(REGCLASS)) {
      return relationName(oid);
    }
    if (kind.equals(ObjectIdType.REGCOLLATION)) {
      return collationName(oid);
    }
    if (kind.equals(REGTYPE)) {
      return typeName(oid, -2);
    }
    if (RoutineNames.reads(kind)) {
      return new RoutineNames(schema).name(kind, oid);
    }
    String name = kind.equals(REGNAMESPACE) ? schemaName(oid) : roleName(oid);
    return name == null ? null : Parser.quote(name);
  }

  /// Returns a type's name as `format_type` writes it, or null.
  public @Nullable String typeName(long oid, long modifier) {
    PgType builtIn = PgType.find(oid);
    if (builtIn != null) {
      Namespace home = ExtensionKind.schemaOf(schema, builtIn.type());
      boolean visible = home.isSystem() || schema.searchedSchemas(true).contains(home);
      return (visible ? UserTypes.prefix(schema, builtIn.type()) : Parser.quote(home.name()) + ".")
          + builtIn.format(modifier);
    }
    if (PgType.PSEUDO.containsKey(oid)) {
      return oid == PgType.ANY ? "\"any\"" : PgType.PSEUDO.get(oid);
    }
    SystemTable system = SystemTable.ofRowType(oid);
    if (system != null) {
      return relationName(system.oid()) + (oid == system.rowType() ? "" : "[]");
    }
    SqlType type = schema.findType(oid);
    return type == null ? null : UserTypes.declaration(schema, type);
  }

  private @Nullable String collationName(long oid) {
    Stream<Collation> defined =
        Oids.owners(schema, oid).stream()
            .map(Entry::definition)
            .filter(UserCollation.class::isInstance)
            .map(each -> ((UserCollation) each).collation());
    return Stream.concat(defined, Collation.builtIn().stream())
        .filter(each -> UserCollation.oid(each) == oid)
        .map(each -> UserCollation.displayName(schema, each))
        .findFirst()
        .orElse(null);
  }

  private @Nullable String schemaName(long oid) {
    return Stream.concat(Namespace.SYSTEM.stream(), schema.catalog().namespaces().stream())
        .filter(each -> Oids.of(each.id()) == oid)
        .map(Namespace::name)
        .findAny()
        .orElse(null);
  }

  private @Nullable String relationName(long oid) {
    CounterSequence counter = CounterSequence.find(schema, oid);
    if (counter != null) {
      return counter.displayName(schema);
    }
    SystemTable system = SystemTable.find(oid);
    if (system != null) {
      return name(schema.isOnPath(system), system.namespace(), system.name());
    }
    PgRelation relation = PgRelation.find(schema, oid);
    return relation == null
        ? null
        : name(relation.isOnPath(schema), schema.namespace(relation.entry()), relation.name());
  }

  private static String name(boolean onPath, Namespace namespace, String name) {
    return new Name(onPath ? null : namespace.name(), name, -1).sql();
  }

  @Override
  public long searchConfiguration(String name) {
    Entry entry = name.isBlank() ? null : SearchConfiguration.find(schema, Name.parse(name));
    return entry == null ? 0 : Oids.of(entry);
  }

  @Override
  public @Nullable String searchObject(long oid) {
    if (oid == LanguageType.UNACCENT.oid()) {
      Namespace home = ExtensionKind.UNACCENT.home(schema);
      return name(schema.searchedSchemas(true).contains(home), home, "unaccent");
    }
    Entry entry = SearchConfiguration.find(schema, oid);
    return entry == null ? null : schema.displayName(entry);
  }
}
