package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.DatabaseObject;
import dev.varve.sql.catalog.Definition;
import dev.varve.sql.catalog.Dependency;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Policy;
import dev.varve.sql.catalog.PublicationMember;
import dev.varve.sql.catalog.RollUp;
import dev.varve.sql.catalog.Routine;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Securable;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.Trigger;
import dev.varve.sql.catalog.UserCast;
import dev.varve.sql.catalog.UserOperator;
import dev.varve.sql.exec.Planner;
import dev.varve.sql.exec.Prepared;
import dev.varve.sql.exec.Program;
import dev.varve.sql.exec.RowExpression;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.plan.typing.SessionLiterals;
import dev.varve.sql.plan.typing.StrictCasts;
import dev.varve.sql.plan.typing.Strictness;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.schema.SchemaEditor;
import dev.varve.sql.syntax.CatalogCommand.Persistence;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.TypeName;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Name resolution and compilation for one DDL statement.
///
/// @param persistence of the objects that the statement creates
/// @param enclosing the schema whose `CREATE SCHEMA` contains the statement
record DdlContext(
    StatementContext statement,
    SchemaEditor editor,
    FunctionRegistry functions,
    Persistence persistence,
    @Nullable Namespace enclosing) {
  /// The system tables that no relation can hide.
  private static final Pattern RESERVED_NAME =
      Pattern.compile(
          "pg_(class|attribute|attrdef|index|constraint|type|namespace|am|database|settings|tables"
              + "|views|indexes)");

  DdlContext(StatementContext statement, SchemaEditor editor, FunctionRegistry functions) {
    this(statement, editor, functions, Persistence.PERMANENT, null);
  }

  DdlContext creating(Persistence value) {
    return new DdlContext(statement, editor, functions, value, enclosing);
  }

  DdlContext inside(Namespace value) {
    return new DdlContext(statement, editor, functions, persistence, value);
  }

  /// Tells the client that `IF NOT EXISTS` applies.
  void skipExisting(SqlState state, String noun, Name name) {
    statement.notice(
        Notice.of(state, noun + " " + Names.quote(name.text()) + " already exists, skipping"));
  }

  /// Tells the client that `IF EXISTS` applies.
  void skipMissing(String noun, Name name) {
    statement.notice(
        Notice.of(noun + " " + Names.quote(name.qualified()) + " does not exist, skipping"));
  }

  Schema schema() {
    return editor.schema();
  }

  /// Adds or replaces an entry, and updates the entries that name it or use its type.
  void put(Entry changed) {
    Schema before = schema();
    Entry old = before.catalog().find(changed.id());
    Entry entry = StoredExpressions.withReferences(this, before.with(changed), old, changed);
    requireLastingDependencies(entry);
    Privileges.checkTypes(statement, old, entry);
    TypeChanges.requireStorable(entry);
    Parents.validate(before, entry);
    Distributing.validate(before.with(entry), entry);
    editor.set(
        before.with(
            old == null
                ? entry
                : Comments.carriedOver(old, entry)
                    .with(entry.grants().retaining(entry.definition().columns()))));
    if (old == null) {
      return;
    }
    if (!old.name().equals(entry.name()) || old.namespace() != entry.namespace()) {
      new Dependents(this).refine(entry.id());
      StoredExpressions.followRename(this, entry);
    }

    if (TypeChanges.differ(old, entry)) {
      new Dependents(this).refine(entry.id());
      new TypeChanges(this).propagate(before, entry.id());
    }
  }

  /// The end of a session must not take anything permanent with it, and other sessions' changes
  /// must not reach into a temporary table.
  private void requireLastingDependencies(Entry entry) {
    boolean temporary = schema().isTemporary(entry);
    for (Dependency dependency : entry.dependencies()) {
      Entry target = schema().catalog().find(dependency.on());
      if (!temporary && target != null && schema().isTemporary(target)) {
        throw new SqlException(
            SqlState.INVALID_TABLE_DEFINITION,
            "a permanent "
                + entry.kind().noun()
                + " cannot depend on the temporary "
                + describe(target));
      }
    }
    if (temporary
        && entry.definition() instanceof Table table
        && table.foreignKeys().stream()
            .anyMatch(key ->
                key.parentId() != table.id()
                    && !schema().isTemporary(schema().entry(key.parentId())))) {
      throw new SqlException(
          SqlState.INVALID_TABLE_DEFINITION,
          "a foreign key of a temporary table can refer only to a temporary table");
    }
  }

  /// Replaces a table, or adds it to a schema.
  Table put(int namespace, Table table) {
    Entry old = schema().catalog().find(table.id());
    if (old == null) {
      add(namespace, table);
    } else {
      put(old.with(table));
    }
    return table;
  }

  /// Adds an entry, which the caller owns.
  Entry add(int namespace, Definition definition) {

    Entry entry =
        new Entry(definition, namespace)
            .with(
                statement
                    .rights()
                    .forNew(Securable.of(definition.kind()), schema().path().database(), namespace))
            .with(Entry.Flag.UNLOGGED, persistence == Persistence.UNLOGGED)
            .with(
                Entry.Flag.DELETE_ROWS_ON_COMMIT,
                definition instanceof Table && persistence == Persistence.DELETE_ROWS)
            .with(
                Entry.Flag.DROP_ON_COMMIT,
                definition instanceof Table && persistence == Persistence.DROP);
    put(entry);
    return entry;
  }

  Table lock(Name name) {
    Table table = schema().table(name);
    requireKind(schema().relation(name), name, EntryKind.TABLE);
    RollUp.requireOrdinary(table);
    return at(name.position(), () -> editor.lock(table));
  }

  /// Returns whether the search path or the name's own schema has a relation or an index of this
  /// name, for `IF EXISTS`.
  boolean exists(Name name) {
    return schema().findOccupant(false, name) != null;
  }

  /// Returns the id of the schema in which the caller creates an object of this name.
  int home(Name name) {
    if (enclosing != null && name.schema() != null && !name.schema().equals(enclosing.name())) {
      throw error(SqlState.INVALID_SCHEMA_DEFINITION, "the name", name, "is not in the new schema");
    }
    String written = enclosing != null ? enclosing.name() : name.schema();
    String chosen = written != null || !persistence.isTemporary() ? written : Namespace.TEMPORARY;
    chosen = chosen != null ? chosen : schema().currentSchema();
    if (chosen == null) {
      throw new SqlException(
              SqlState.INVALID_SCHEMA_NAME,
              "no schema has been selected to create in; name one, or set search_path")
          .at(name.position());
    }
    if (chosen.equals(Namespace.TEMPORARY) && schema().findNamespace(chosen) == null) {
      add(Namespace.ROOT, Namespace.temporary(editor.temporaryId(), schema().path().database()));
    }
    Namespace home = schema().namespace(chosen, name.position());
    if (persistence != Persistence.PERMANENT && persistence.isTemporary() != home.isTemporary()) {
      throw error(
          SqlState.INVALID_TABLE_DEFINITION,
          "the name",
          name,
          home.isTemporary()
              ? "is in the temporary schema, which has no unlogged objects"
              : "is in a permanent schema, which has no temporary objects");
    }
    if (home.isTemporary()) {
      statement.identity().requireUnrestricted("create a temporary object");
    }
    Privileges.requireCreate(statement, home);
    return home.id();
  }

  /// Returns the relation, or the table of the index, that has a name in a schema; or null.
  @Nullable Entry occupant(int namespace, String name) {
    return schema().catalog().find(new Catalog.Key(namespace, false, name));
  }

  /// Returns whether a relation or an index has a name in a schema, for `IF NOT EXISTS`.
  boolean isTaken(int namespace, String name) {
    return occupant(namespace, name) != null;
  }

  /// Checks that a name is free for a relation or an index. One that would hide a system table from
  /// other users is for administrators only.
  String newName(int namespace, Name name) {
    if (isTaken(namespace, name.text())
        || (name.text().startsWith("pg_")
            && (!statement().caller().isAdministrator()
                || RESERVED_NAME.matcher(name.text()).matches())
            && schema().findTable(new Name("pg_catalog", name.text(), 0)) != null)) {
      throw error(SqlState.DUPLICATE_TABLE, "relation", name, "already exists");
    }
    if (schema().catalog().find(new Catalog.Key(namespace, true, name.text())) != null) {
      throw error(SqlState.DUPLICATE_OBJECT, "type", name, "already exists");
    }
    if (Namespace.SYSTEM.stream().anyMatch(system -> name.text().startsWith(system.name() + "."))) {
      throw error(SqlState.RESERVED_NAME, "the name", name, "is reserved for system tables");
    }
    return name.text();
  }

  /// Returns an entry's kind and name for a message.
  String describe(Entry entry) {
    if (entry.definition() instanceof Routine routine) {
      return routine.routineKind().name().toLowerCase(Locale.ROOT)
          + " "
          + routine.signature(schema());
    }
    if (entry.definition() instanceof UserOperator operator) {
      return "operator " + operator.signature();
    }
    if (entry.definition() instanceof UserCast cast) {
      return UserCast.describe(cast.source(), cast.target());
    }
    if (entry.definition() instanceof Policy policy) {
      return "policy "
          + Names.quote(policy.name())
          + " on "
          + describe(schema().entry(policy.table()));
    }
    if (entry.definition() instanceof Trigger trigger) {
      return "trigger "
          + Names.quote(trigger.name())
          + " on "
          + describe(schema().entry(trigger.relation()));
    }
    if (entry.definition() instanceof PublicationMember member) {
      return "publication of "
          + describe(schema().entry(member.target()))
          + " in "
          + describe(schema().entry(member.publication()));
    }
    String name =
        entry.kind() == EntryKind.EXTENSION
                || entry.definition() instanceof DatabaseObject
                || schema().isOnPath(entry)
            ? Names.quote(entry.name())
            : schema().qualifiedName(entry);
    return entry.kind().noun() + " " + name;
  }

  static void requireKind(Entry entry, Name name, EntryKind kind) {
    if (entry.kind() != kind || (entry.id() != 0 && !entry.name().equals(name.text()))) {
      throw new SqlException(
              SqlState.WRONG_OBJECT_TYPE, Names.quote(name.text()) + " is not a " + kind.noun())
          .at(name.position());
    }
  }

  SqlType type(TypeName name) {
    return Strictness.named(schema(), name, schema().type(name));
  }

  /// Returns the text under which an expression of the statement is stored.
  String stored(Ddl.Source source, List<Column> columns) {
    return functions.withPluginNotes(
        at(source.position(), () -> StoredExpressions.qualify(this, source.text(), columns)));
  }

  /// Like [#stored], for the default of a type, which may be a bare literal.
  String storedDefault(Ddl.Source source, SqlType type) {
    String sql =
        at(source.position(), () -> SessionLiterals.rewrite(source.text(), type, statement));
    return stored(new Ddl.Source(sql, source.position()), List.of());
  }

  StrictCasts casts() {
    return new StrictCasts(schema());
  }

  /// Compiles stored text.
  RowExpression compile(String sql, List<Column> columns) {
    return RowExpression.compile(schema(), sql, columns, functions);
  }

  Program prepareView(String query) {
    return Planner.ofView(Parser.parse(query).statement(), statement, functions);
  }

  Prepared prepare(String query) {
    return Prepared.prepare(Parser.parse(query).statement(), statement, functions, List.of());
  }

  /// Runs an action on a part of the statement, and makes error positions relative to the whole.
  static <T> T at(int position, Supplier<T> action) {
    try {
      return action.get();
    } catch (SqlException e) {
      throw e.movedBy(position);
    }
  }

  static SqlException error(SqlState state, String subject, Name name, String problem) {
    return new SqlException(state, subject + " " + Names.quote(name.qualified()) + " " + problem)
        .at(name.position());
  }

  static SqlException dependency(String dependent, String name, String remedy) {
    return new SqlException(
        SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
        dependent + " depends on " + Names.quote(name) + "; " + remedy);
  }

  /// Drops the foreign keys that refer to a table and match, or fails without `cascade`.
  void dropReferences(Table parent, Predicate<Schema.Reference> matches, boolean cascade) {
    for (Schema.Reference reference :
        schema().referencesTo(parent).stream().filter(matches).toList()) {
      if (!cascade) {
        throw dependency(
            "foreign key " + Names.quote(reference.key().name()),
            parent.name(),
            "drop it first or use CASCADE");
      }
      TableDraft child = new TableDraft(this, editor.lock(schema().table(reference.child().id())));
      child.foreignKeys.remove(reference.key());
      child.save();
    }
  }
}
