package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Spelling;
import dev.varve.sql.syntax.TypeName;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A [Catalog] as one session sees it: names are resolved along its search path, and other
/// sessions' temporary objects are hidden. Every change creates a new instance.
///
/// The path skips schemas on which the user lacks `USAGE`, and looking up a name that is qualified
/// with such a schema throws.
public final class Schema {
  /// A foreign key and the table that declares it.
  public record Reference(Table child, ForeignKey key) {}

  private final Catalog catalog;
  private final SearchPath path;
  private volatile @Nullable List<Namespace> searched;

  /// Creates a view of a catalog.
  public Schema(Catalog catalog, SearchPath path) {
    this.catalog = catalog;
    this.path = path;
  }

  /// Returns the entries of all sessions.
  public Catalog catalog() {
    return catalog;
  }

  /// Returns whether statements are checked as `varve.strict` asks.
  public boolean isStrict() {
    return path.strict();
  }

  /// Returns the search path.
  public SearchPath path() {
    return path;
  }

  /// Returns the view in which defaults, checks and index expressions are compiled. It is the same
  /// for all sessions.
  public Schema forStoredText() {
    return new Schema(catalog, SearchPath.STORED_TEXT.in(path.database()));
  }

  /// Returns a view with the same effective path in which a qualified name needs no privilege. It
  /// is for names that Varve itself supplies.
  public Schema unchecked() {
    return path.searcher() == null
        ? this
        : new Schema(
            catalog,
            new SearchPath(
                openNames(),
                path.temporary(),
                path.database(),
                null,
                path.strict(),
                path.fixedZone()));
  }

  /// Returns whether this is the view of [#forStoredText].
  public boolean isForStoredText() {
    return path.temporary() == SearchPath.ANY_SESSION;
  }

  /// Returns the entry of the session's database.
  public Entry database() {
    return DatabaseSettings.entry(catalog, path.database());
  }

  /// Returns the view from the database that holds a stored object.
  public Schema homeOf(Definition member) {
    Entry entry = catalog.find(member.id());
    int database = entry == null ? path.database() : namespace(entry).database();
    return database == path.database() ? this : new Schema(catalog, path.in(database));
  }

  /// Returns the stored tables of all databases, apart from other sessions' temporary ones.
  public List<Table> tablesOfAllDatabases() {
    return DatabaseSettings.all(catalog).stream()
        .flatMap(each -> new Schema(catalog, path.in(each.id())).tables().stream())
        .toList();
  }

  /// Returns the visible entries in order of creation.
  public List<Entry> entries() {
    return catalog.entries().stream().filter(this::isVisible).toList();
  }

  /// Returns whether an entry is an object that is permanent or belongs to this session.
  public boolean isVisible(Entry entry) {
    if (entry.kind() == EntryKind.DATABASE || entry.kind() == EntryKind.ROLE) {
      return false;
    }
    if (entry.definition() instanceof DatabaseObject object) {
      return object.database() == path.database();
    }
    Namespace home = entry.definition() instanceof Namespace self ? self : namespace(entry);
    if (home.database() != path.database() && !home.isSystem()) {
      return false;
    }
    return !home.isTemporary()
        || home.id() == path.temporary()
        || path.temporary() == SearchPath.ANY_SESSION;
  }

  /// Returns the stored tables, including those that hold materialized views.
  public List<Table> tables() {
    return all(Table.class);
  }

  /// Returns the visible definitions of a class.
  public <T extends Definition> List<T> all(Class<T> kind) {
    return entries().stream()
        .map(Entry::definition)
        .filter(kind::isInstance)
        .map(kind::cast)
        .toList();
  }

  /// Returns the entry with this id.
  public Entry entry(int id) {
    Entry entry = catalog.find(id);
    if (entry == null) {
      throw new SqlException(SqlState.UNDEFINED_TABLE, "the table was dropped");
    }
    return entry;
  }

  /// Returns the schema that holds an entry other than a schema.
  public Namespace namespace(Entry entry) {
    return namespace(entry.namespace());
  }

  /// Returns the schema with this id.
  public Namespace namespace(int id) {
    for (Namespace system : Namespace.SYSTEM) {
      if (system.id() == id) {
        return system;
      }
    }
    return (Namespace) entry(id).definition();
  }

  /// Returns the name of the schema that holds a stored object.
  public String schemaName(Definition member) {
    return namespace(entry(member.id())).name();
  }

  /// Returns whether an entry lasts only as long as its session.
  public boolean isTemporary(Entry entry) {
    return entry.namespace() != Namespace.ROOT && namespace(entry).isTemporary();
  }

  /// Returns the schema with this name, or null.
  public @Nullable Namespace findNamespace(String name) {
    for (Namespace system : Namespace.SYSTEM) {
      if (system.name().equals(name)) {
        return system;
      }
    }
    Entry entry =
        name.equals(Namespace.TEMPORARY)
            ? catalog.find(path.temporary())
            : catalog.find(Namespace.key(path.database(), name));
    return entry != null && isVisible(entry) ? (Namespace) entry.definition() : null;
  }

  /// Returns the schema with this name, or throws an error that suggests a similar name.
  public Namespace namespace(String name, int position) {
    Namespace found = findNamespace(name);
    if (found == null) {
      List<String> known = all(Namespace.class).stream().map(Namespace::name).toList();
      throw new SqlException(
              SqlState.INVALID_SCHEMA_NAME,
              "schema " + Names.quote(name) + " does not exist" + Names.suggest(name, known))
          .at(position);
    }
    return found;
  }

  private boolean mayUse(@Nullable Namespace namespace) {
    Searcher searcher = path.searcher();
    return searcher == null || namespace == null || searcher.mayUse(catalog, namespace);
  }

  private List<String> openNames() {
    return path.names().stream().filter(name -> mayUse(findNamespace(name))).toList();
  }

  /// Returns the schema that qualifies a name, or null if there is none. Throws if the user lacks
  /// `USAGE` on it.
  public @Nullable Namespace enter(String name, int position) {
    Namespace namespace = findNamespace(name);
    if (!mayUse(namespace)) {
      throw new SqlException(
              SqlState.INSUFFICIENT_PRIVILEGE,
              "permission denied: user %s lacks USAGE on the schema %s"
                  .formatted(
                      Names.quote(requireNonNull(path.searcher()).user()), Names.quote(name)))
          .at(position);
    }
    return namespace;
  }

  /// Returns the schemas of the search path that exist and that the user may use. The implicit ones
  /// are the temporary schema and `pg_catalog`, which come first unless the path places them.
  public List<Namespace> searchedSchemas(boolean implicit) {
    List<String> names = new ArrayList<>(openNames());
    for (String first : List.of(Namespace.PG_CATALOG.name(), Namespace.TEMPORARY)) {
      if (implicit && !names.contains(first)) {
        names.addFirst(first);
      }
    }
    List<Namespace> found = new ArrayList<>();
    for (String name : names) {
      Namespace namespace = findNamespace(name);
      if (namespace != null && !found.contains(namespace)) {
        found.add(namespace);
      }
    }
    return found;
  }

  /// Returns the name of the schema that receives new objects, or null. It is `pg_temp` if the path
  /// starts with that schema, which is created on demand.
  public @Nullable String currentSchema() {
    return openNames().stream()
        .filter(name -> name.equals(Namespace.TEMPORARY) || findNamespace(name) != null)
        .findFirst()
        .orElse(null);
  }

  /// Returns the schemas in which a name is looked up.
  public List<Namespace> candidates(Name name) {
    if (name.schema() != null) {
      Namespace namespace = enter(name.schema(), name.position());
      return namespace == null ? List.of() : List.of(namespace);
    }
    List<Namespace> known = searched;
    if (known == null) {
      known = searchedSchemas(true);
      searched = known;
    }
    return known;
  }

  /// Returns the routines that a name can mean, in the order of the search path. As in PostgreSQL,
  /// a temporary one needs its schema.
  public List<Routine> routines(Name name) {
    List<Routine> named = catalog.routines(name.text());
    if (named.isEmpty() && name.schema() == null) {
      return named;
    }
    List<Routine> found = new ArrayList<>();
    for (Namespace namespace : candidates(name)) {
      for (Routine routine : named) {
        if (entry(routine.id()).namespace() == namespace.id()
            && (name.schema() != null || !namespace.isTemporary())
            && found.stream().noneMatch(earlier -> earlier.key().equals(routine.key()))) {
          found.add(routine);
        }
      }
    }
    return found;
  }

  /// Returns the entry that occupies a name among relations or types, or null. An index's name
  /// yields its table. A user's table hides a system table of the same name.
  public @Nullable Entry findOccupant(boolean type, Name name) {
    Entry system = null;
    for (Namespace namespace : candidates(name)) {
      Entry entry = catalog.find(new Catalog.Key(namespace.id(), type, name.text()));
      if (entry != null) {
        return entry;
      }
      if (system == null && !type && namespace.isSystem()) {
        system = findSystemTable(namespace, name.text());
      }
    }
    return system;
  }

  private static @Nullable Entry findSystemTable(Namespace namespace, String name) {
    SystemTable table = SystemTable.find(namespace, name);
    return table == null ? null : new Entry(table.table(), namespace.id());
  }

  /// Returns the table, view, sequence or composite type with this name, or null.
  public @Nullable Entry findRelation(Name name) {
    Entry entry = findOccupant(false, name);
    return entry != null && (entry.id() == 0 || entry.name().equals(name.text())) ? entry : null;
  }

  /// Like [#findRelation], but throws an error that suggests a similar name.
  public Entry relation(Name name) {
    Entry entry = findRelation(name);
    if (entry != null) {
      return entry;
    }
    if (findIndexOwner(name) != null) {
      throw new SqlException(SqlState.WRONG_OBJECT_TYPE, Names.quote(name.text()) + " is an index")
          .at(name.position());
    }
    throw new SqlException(
            SqlState.UNDEFINED_TABLE,
            "relation " + Names.quote(name.qualified()) + " does not exist" + suggest(name))
        .at(name.position());
  }

  private String suggest(Name name) {
    Set<String> known = new TreeSet<>();
    if (name.schema() != null) {
      SystemTable.all().forEach(table -> known.add(table.namespace().name() + "." + table.name()));
    }
    for (Entry entry : entries()) {
      if (entry.kind().isRelation()) {
        String qualified = namespace(entry).name() + "." + entry.name();
        if (entry.name().equals(name.text())) {
          return "; did you mean " + qualifiedName(entry) + "?";
        }
        known.add(name.schema() == null && isOnPath(entry) ? entry.name() : qualified);
      }
    }
    return Names.suggest(name.qualified(), known);
  }

  /// Returns whether an entry's name alone finds it.
  public boolean isOnPath(Entry entry) {
    if (entry.definition() instanceof UserOperator own) {
      return UserOperator.named(this, new Name(own.name(), 0)).stream()
          .filter(each -> each.operands().equals(own.operands()))
          .limit(1)
          .anyMatch(own::equals);
    }
    if (entry.kind() == EntryKind.TEXT_SEARCH_CONFIGURATION) {
      return entry.equals(SearchConfiguration.find(this, new Name(entry.name(), 0)));
    }
    if (entry.kind() == EntryKind.ROUTINE) {
      return routines(new Name(entry.name(), 0)).stream().anyMatch(each -> each.id() == entry.id());
    }
    Entry found = findOccupant(!entry.kind().isRelation(), new Name(entry.name(), 0));
    return entry.namespace() == Namespace.ROOT || (found != null && found.id() == entry.id());
  }

  /// Returns whether a system table's name alone finds it.
  public boolean isOnPath(SystemTable table) {
    Entry found = findOccupant(false, new Name(table.name(), 0));
    return found != null && found.namespace() == table.namespace().id();
  }

  /// Returns an entry's name as SQL text, with its schema if the search path would not find it.
  public String displayName(Entry entry) {
    return !isOnPath(entry)
        ? qualifiedName(entry)
        : entry.kind() == EntryKind.OPERATOR ? entry.name() : Spelling.name(entry.name());
  }

  /// Returns an entry's name as it is written in [stored text][#forStoredText].
  public String storedName(Entry entry) {
    boolean bare =
        namespace(entry).name().equals(Namespace.PUBLIC.name())
            && Types.find(entry.name()) == null
            && entry.kind() != EntryKind.OPERATOR
            && entry.kind() != EntryKind.TEXT_SEARCH_CONFIGURATION;
    return bare ? Parser.quote(entry.name()) : qualifiedName(entry);
  }

  /// Returns the default of a domain, or null for any other type.
  public @Nullable String domainDefault(SqlType type) {
    return type.domain() == null
        ? null
        : ((Domain) entry(UserTypes.id(type)).definition()).defaultSql();
  }

  /// Returns an entry's schema and name as SQL text.
  public String qualifiedName(Entry entry) {
    String prefix = Spelling.name(namespace(entry).name()) + ".";
    return entry.kind() == EntryKind.OPERATOR
        ? "OPERATOR(" + prefix + entry.name() + ")"
        : prefix + Spelling.name(entry.name());
  }

  /// Reads a relation's name as it is typed on a command line: exactly if a relation has it,
  /// otherwise in lower case. Text before a dot is the schema.
  public Name typedName(String text) {
    Name exact = new Name(text, -1);
    if (findRelation(exact) != null) {
      return exact;
    }
    exact = split(text);
    return findRelation(exact) != null ? exact : split(text.toLowerCase(Locale.ROOT));
  }

  private static Name split(String text) {
    int dot = text.indexOf('.');
    return new Name(dot < 0 ? null : text.substring(0, dot), text.substring(dot + 1), -1);
  }

  /// Returns the table with this name, or null.
  public @Nullable Table findTable(Name name) {
    Entry entry = findRelation(name);
    return entry != null && entry.definition() instanceof Table table ? table : null;
  }

  /// Returns the table with this exact name on the search path, or null.
  public @Nullable Table findTable(String name) {
    return findTable(new Name(name, 0));
  }

  /// Returns the table with this id, or null.
  public @Nullable Table findTable(int id) {
    Entry entry = catalog.find(id);
    return entry != null && entry.definition() instanceof Table table ? table : null;
  }

  /// Returns the view with this name, or null.
  public @Nullable View findView(Name name) {
    Entry entry = findRelation(name);
    return entry != null && entry.definition() instanceof View view ? view : null;
  }

  /// Returns the view with this exact name on the search path, or null.
  public @Nullable View findView(String name) {
    return findView(new Name(name, 0));
  }

  /// Returns the table that has an index with this name, or null.
  public @Nullable Table findIndexOwner(Name name) {
    Entry entry = findOccupant(false, name);
    return entry == null || entry.id() == 0 || entry.name().equals(name.text())
        ? null
        : (Table) entry.definition();
  }

  /// Returns the table that has an index with this exact name on the search path, or null.
  public @Nullable Table findIndexOwner(String name) {
    return findIndexOwner(new Name(name, 0));
  }

  /// Returns the table with this name, or throws an error that suggests a similar name.
  public Table table(Name name) {
    Entry entry = relation(name);
    if (entry.definition() instanceof Table table) {
      return table;
    }
    throw new SqlException(
            SqlState.WRONG_OBJECT_TYPE,
            Names.quote(name.text()) + " is a " + entry.kind().noun() + ", not a table")
        .at(name.position());
  }

  /// Returns the table with this exact name on the search path.
  public Table table(String name) {
    return table(new Name(name, -1));
  }

  /// Returns the table with this id.
  public Table table(int id) {
    return (Table) entry(id).definition();
  }

  /// Returns the type with this name, or throws.
  public SqlType type(TypeName name) {
    return UserTypes.resolve(this, name, UserTypes.findEntry(this, name));
  }

  /// Returns the built-in or user-defined type with this object identifier, or null.
  public @Nullable SqlType findType(long oid) {
    return UserTypes.find(oid, catalog::find);
  }

  /// Returns the foreign keys that refer to a table.
  public List<Reference> referencesTo(Table parent) {
    return catalog.referencesTo(parent.id());
  }

  /// Returns the foreign keys that can refer to a table's rows. One to a table above a partition is
  /// returned as if it referred to the partition.
  public List<Reference> referencesToRows(Table table) {
    if (table.bound() == null) {
      return referencesTo(table);
    }
    List<Reference> all = new ArrayList<>();
    for (Table above : catalog.partitions().lineage(table)) {
      for (Reference each : referencesTo(above)) {
        Index index = requireNonNull(catalog.partitions().member(table, each.key.parentIndexId()));
        all.add(new Reference(each.child, each.key.withParent(table, index)));
      }
    }
    return all;
  }

  /// Adds an entry or replaces the one with its id.
  public Schema with(Entry entry) {
    return new Schema(catalog.with(entry.id(), entry), path);
  }

  /// Replaces the definition of an existing entry.
  public Schema with(Definition definition) {
    return with(requireNonNull(catalog.find(definition.id())).with(definition));
  }

  /// Removes an entry, regardless of what depends on it.
  public Schema without(int id) {
    return new Schema(catalog.with(id, null), path);
  }

  /// Returns the tables that inherit from one, without other sessions' temporary tables.
  public List<Table> descendants(Table table) {
    return catalog.partitions().descendants(table).stream()
        .filter(each -> isVisible(entry(each.id())))
        .toList();
  }
}
