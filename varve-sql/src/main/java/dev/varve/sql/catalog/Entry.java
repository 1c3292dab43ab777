package dev.varve.sql.catalog;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// An object in the catalog: its definition, and what all kinds of object have in common.
///
/// @param namespace the id of its schema, or [Namespace#ROOT] for a schema
/// @param comments by part: [#SELF], or a key from one of the `part` methods
/// @param references those of its stored expressions that name other entries
/// @param source the query of a materialized view, whose definition is a [Table]
public record Entry(
    Definition definition,
    int namespace,
    Grants grants,
    Map<String, String> comments,
    List<StoredQuery> references,
    Set<Flag> flags,
    @Nullable StoredQuery source,
    Hints hints) {
  /// The key of the comment on the object itself.
  public static final String SELF = "";

  /// Properties of relations. Names are stored.
  public enum Flag {
    UNLOGGED,
    /// A database that any role with `CREATEDB` may copy, and that cannot be dropped.
    TEMPLATE,
    /// A materialized view that cannot be read before its next refresh.
    UNPOPULATED,
    DELETE_ROWS_ON_COMMIT,
    DROP_ON_COMMIT,
    /// Changes of the table neither check foreign keys nor run their actions.
    FOREIGN_KEYS_DISABLED,
    /// Roles other than the owner reach only the rows that the table's policies allow.
    ROW_SECURITY,
    /// [#ROW_SECURITY] also restricts the owner.
    FORCE_ROW_SECURITY,
    /// Changes of the rows are noted for sync.
    SYNCED
  }

  /// Discards privileges on the state of a roll-up, which [Rights] derives from its view.
  public Entry {
    grants = definition instanceof Table table && RollUp.of(table) != null ? Grants.NONE : grants;
  }

  /// Creates an entry without hints.
  public Entry(
      Definition definition,
      int namespace,
      Grants grants,
      Map<String, String> comments,
      List<StoredQuery> references,
      Set<Flag> flags,
      @Nullable StoredQuery source) {
    this(definition, namespace, grants, comments, references, flags, source, Hints.NONE);
  }

  /// Creates an entry without privileges or comments.
  public Entry(Definition definition, int namespace) {
    this(definition, namespace, Grants.NONE, Map.of(), List.of(), Set.of(), null);
  }

  /// Returns the key of a column's comment.
  public static String part(Column column) {
    return "c" + column.slot();
  }

  /// Returns the key of an index's comment.
  public static String part(Index index) {
    return "i" + index.id();
  }

  /// Returns the key of a constraint's comment.
  public static String constraintPart(String name) {
    return "k" + name;
  }

  /// Returns the id.
  public int id() {
    return definition.id();
  }

  /// Returns the name without the schema.
  public String name() {
    return definition.name();
  }

  /// Returns the kind.
  public EntryKind kind() {
    return source != null ? EntryKind.MATERIALIZED_VIEW : definition.kind();
  }

  /// Returns the query of a view or a materialized view, or null.
  public @Nullable StoredQuery query() {
    return definition instanceof View view ? view.query() : source;
  }

  /// Returns everything that the entry needs.
  public List<Dependency> dependencies() {
    Set<Dependency> all = new LinkedHashSet<>();
    if (namespace != Namespace.ROOT) {
      all.add(Dependency.on(namespace));
    }
    all.addAll(definition.dependencies());
    definition.columns().forEach(column -> all.addAll(UserTypes.dependencies(column.type())));
    references.forEach(expression -> all.addAll(expression.dependencies()));
    if (source != null) {
      all.addAll(source.dependencies());
    }
    if (definition instanceof Table table) {
      table.foreignKeys().forEach(key -> all.add(Dependency.on(key.parentId())));
    }
    all.removeIf(dependency -> dependency.on() == id());
    return List.copyOf(all);
  }

  /// Returns the names that the entry occupies, including those of its indexes.
  public List<Catalog.Key> names() {
    List<Catalog.Key> names = new ArrayList<>();
    if (kind().isType()) {
      names.add(new Catalog.Key(namespace, true, name()));
    }
    if (kind() == EntryKind.ROLE) {
      names.add(Role.key(name()));
    }
    if (kind() == EntryKind.DATABASE) {
      names.add(DatabaseSettings.key(name()));
    }
    if (definition instanceof Namespace schema) {
      names.add(Namespace.key(schema.database(), name()));
    }
    if (kind().isRelation() || kind() == EntryKind.PUBLICATION_MEMBER) {
      names.add(new Catalog.Key(namespace, false, name()));
    }
    if (kind() == EntryKind.COLLATION) {
      names.add(UserCollation.key(namespace, name()));
    }
    if (kind() == EntryKind.EXTENSION) {
      names.add(InstalledExtension.key(((InstalledExtension) definition).database(), name()));
    }
    if (definition instanceof Routine routine) {
      names.add(new Catalog.Key(namespace, false, routine.key()));
    } else if (definition instanceof Trigger trigger) {
      names.add(new Catalog.Key(namespace, false, trigger.key()));
    } else if (definition instanceof Policy policy) {
      names.add(new Catalog.Key(namespace, false, policy.key()));
    } else if (definition instanceof UserOperator operator) {
      names.add(UserOperator.key(namespace, name(), operator.operands()));
    } else if (definition instanceof SearchConfiguration) {
      names.add(SearchConfiguration.key(namespace, name()));
    } else if (definition instanceof DatabaseObject object) {
      names.add(DatabaseObject.key(kind(), object.database(), name()));
    }
    if (definition instanceof Table table) {
      table.indexes().forEach(index -> names.add(new Catalog.Key(namespace, false, index.name())));
    }
    return names;
  }

  /// Returns the roles that own the entry, hold privileges on it, or are named by its policy.
  public Set<String> roles() {
    Set<String> roles = grants.roles();
    if (definition instanceof Policy policy && !policy.roles().contains(Grants.PUBLIC)) {
      roles.addAll(policy.roles());
    }
    return roles;
  }

  /// Returns the names of the constraints.
  public List<String> constraintNames() {
    List<String> names = new ArrayList<>();
    if (definition instanceof Table table) {
      table.indexes().stream()
          .filter(Index::isConstraint)
          .forEach(index -> names.add(index.name()));
      table.checks().forEach(check -> names.add(check.name()));
      table.foreignKeys().forEach(key -> names.add(key.name()));
    } else if (definition instanceof Domain domain) {
      domain.checks().forEach(check -> names.add(check.name()));
      if (domain.notNull() != null) {
        names.add(domain.notNull());
      }
    }
    return names;
  }

  /// Returns a copy with another definition.
  public Entry with(Definition value) {
    return new Entry(value, namespace, grants, comments, references, flags, source, hints);
  }

  /// Returns a copy with other privileges.
  public Entry with(Grants value) {
    return new Entry(definition, namespace, value, comments, references, flags, source, hints);
  }

  /// Returns a copy with other hints.
  public Entry with(Hints value) {
    return new Entry(definition, namespace, grants, comments, references, flags, source, value);
  }

  /// Returns a copy with a flag set or cleared.
  public Entry with(Flag flag, boolean on) {
    Set<Flag> changed = EnumSet.noneOf(Flag.class);
    changed.addAll(flags);
    if (on ? !changed.add(flag) : !changed.remove(flag)) {
      return this;
    }
    return new Entry(definition, namespace, grants, comments, references, changed, source, hints);
  }

  /// Returns a copy in another schema.
  public Entry withNamespace(int value) {
    return new Entry(definition, value, grants, comments, references, flags, source, hints);
  }

  /// Returns a copy with a comment set, or removed if it is null.
  public Entry withComment(String part, @Nullable String text) {
    Map<String, String> changed = new TreeMap<>(comments);
    changed.compute(part, (_, _) -> text);
    return new Entry(definition, namespace, grants, changed, references, flags, source, hints);
  }

  /// Returns a copy with other references.
  public Entry withReferences(List<StoredQuery> value) {
    return new Entry(definition, namespace, grants, comments, value, flags, source, hints);
  }

  /// Returns a materialized view of this query.
  public Entry withSource(StoredQuery value) {
    return new Entry(definition, namespace, grants, comments, references, flags, value, hints);
  }
}
