package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Definition;
import dev.varve.sql.catalog.Dependency;
import dev.varve.sql.catalog.Domain;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryCodec;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Policy;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.plan.bind.Binder;
import dev.varve.sql.syntax.Identifiers;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.ValueCodec;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/// Brings a new version of a type to the entries that use it.
///
/// A column holds its type's whole definition, so that no value needs the catalog. The stored form
/// holds only the type's identifier. An entry is therefore updated by encoding and decoding it.
record TypeChanges(DdlContext ddl) {
  /// Rejects a definition whose columns cannot be stored.
  static void requireStorable(Entry entry) {
    for (SqlType type : memberTypes(entry.definition())) {
      if (UserTypes.contains(type, entry.id())) {
        throw new SqlException(
            SqlState.INVALID_TABLE_DEFINITION, "type " + entry.name() + " cannot contain itself");
      }
      SqlType element = type.isArray() ? type.element() : type;
      if (entry.kind() != EntryKind.VIEW
          && element.definition() instanceof RowType row
          && row.isAnonymous()) {
        throw new SqlException(
            SqlState.INVALID_TABLE_DEFINITION,
            "a column cannot have the type record; cast it to a composite type");
      }
    }
    if (entry.kind().isType()) {
      // This enforces the limit on nesting, also for the array type in `pg_type`.
      var _ = UserTypes.of(entry.definition()).array();
    }
  }

  private static List<SqlType> memberTypes(Definition definition) {
    return definition instanceof Domain domain
        ? List.of(domain.base())
        : definition.columns().stream().map(Column::type).toList();
  }

  /// Returns whether two versions of an entry define different types.
  @SuppressWarnings("ReferenceEquality") // An unchanged definition keeps its instance.
  static boolean differ(Entry before, Entry after) {
    return before.kind().isDeclaredType()
        ? before.definition() != after.definition()
        : before.kind().isType()
            && !(before.name().equals(after.name()) && fields(before).equals(fields(after)));
  }

  private static List<RowType.Field> fields(Entry entry) {
    return entry.definition().columns().stream()
        .map(column -> new RowType.Field(column.name(), column.type(), column.slot()))
        .toList();
  }

  /// Updates the users of a type whose entry has just been replaced, and checks that they still
  /// work.
  void propagate(Schema before, int id) {
    Set<Integer> affected = update(before.entry(id));
    Set<Integer> withType = new LinkedHashSet<>(affected);
    withType.add(id);
    FieldRename.follow(ddl, before.entry(id), ddl.schema().entry(id), () -> readers(withType));
    if (!affected.isEmpty() && !fields(before.entry(id)).equals(fields(ddl.schema().entry(id)))) {
      readers(affected).forEach(each -> verify(before, each, id));
    }
    if (!slots(before.entry(id)).equals(slots(ddl.schema().entry(id)))) {
      tablesUsing(id).forEach(table -> rebuildIndexes(table, id));
    }
  }

  /// Updates the users of a type, and returns their ids.
  Set<Integer> update(Entry old) {
    List<RowType.Field> before = fields(old);
    List<RowType.Field> after = fields(ddl.schema().entry(old.id()));
    for (Table table : tablesUsing(old.id())) {
      requireSameEncoding(old, table, before, after);
    }
    Set<Integer> affected = new LinkedHashSet<>();
    refreshUsers(old.id(), affected);
    return affected;
  }

  /// Stored values survive new and dropped fields, but not another type of a field.
  private void requireSameEncoding(
      Entry type, Table table, List<RowType.Field> before, List<RowType.Field> after) {
    boolean retyped =
        before.stream()
            .anyMatch(
                a ->
                    after.stream()
                        .anyMatch(b -> a.slot() == b.slot() && !a.type().equals(b.type())));
    if (retyped) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "cannot alter %s, because %s stores its values"
              .formatted(ddl.describe(type), ddl.describe(ddl.schema().entry(table.id()))));
    }
  }

  private static List<Integer> slots(Entry entry) {
    return fields(entry).stream().map(RowType.Field::slot).toList();
  }

  /// New and dropped fields change a row's key, and can change an expression or a predicate.
  private void rebuildIndexes(Table table, int typeId) {
    TableDraft draft = new TableDraft(ddl, ddl.schema().table(table.id()));
    List<Integer> columns =
        IntStream.range(0, draft.columns.size())
            .filter(i -> UserTypes.contains(draft.columns.get(i).type(), typeId))
            .boxed()
            .toList();
    if (draft.indexes.stream()
        .anyMatch(
            index ->
                hasKey(table, index, typeId)
                    || columns.stream().anyMatch(i -> draft.uses(index, i)))) {
      draft.rewrite(draft.space.engine());
    }
  }

  private static boolean hasKey(Table table, Index index, int typeId) {
    return IntStream.range(0, index.columns().size())
        .anyMatch(part -> UserTypes.contains(index.type(table, part), typeId));
  }

  /// Returns the tables that store values of a type, also inside other types.
  List<Table> tablesUsing(int typeId) {
    Set<Integer> seen = new LinkedHashSet<>();
    List<Integer> pending = new ArrayList<>(List.of(typeId));
    List<Table> tables = new ArrayList<>();
    while (!pending.isEmpty()) {
      for (Entry user : users(pending.removeLast())) {
        if (seen.add(user.id())) {
          boolean embeds = embeds(user.definition(), typeId);
          if (embeds) {
            pending.add(user.id());
          }
          if (user.definition() instanceof Table table
              && (embeds || table.indexes().stream().anyMatch(i -> hasKey(table, i, typeId)))) {
            tables.add(table);
          }
        }
      }
    }
    return tables;
  }

  private static boolean embeds(Definition definition, int typeId) {
    return memberTypes(definition).stream().anyMatch(type -> UserTypes.contains(type, typeId));
  }

  private List<Entry> users(int typeId) {
    List<Entry> users = new ArrayList<>();
    ddl.schema()
        .catalog()
        .dependents(typeId)
        .forEach(
            (id, dependencies) -> {
              if (dependencies.contains(Dependency.onType(typeId))) {
                users.add(ddl.schema().entry(id));
              }
            });
    return users;
  }

  private void refreshUsers(int typeId, Set<Integer> affected) {
    for (Entry user : users(typeId)) {
      Entry old = ddl.schema().entry(user.id());
      Entry fresh = EntryCodec.decode(EntryCodec.encode(old), ddl.schema()::findType);
      if (old.definition() instanceof Table table) {
        ddl.editor().lock(table);
        fresh = fresh.with(withMissingValuesOf(table, (Table) fresh.definition()));
      }
      requireStorable(fresh);
      ddl.editor().set(ddl.schema().with(fresh));
      affected.add(old.id());
      if (embeds(old.definition(), typeId)) {
        refreshUsers(old.id(), affected);
      }
    }
  }

  /// The value for rows that are older than their column is kept as text, which may now differ.
  private Table withMissingValuesOf(Table old, Table table) {
    TableDraft draft = new TableDraft(ddl, table);
    for (int i = 0; i < draft.columns.size(); i++) {
      Column before = old.columns().get(i);
      Column column = draft.columns.get(i);
      if (before.missing() != null && UserTypes.id(before.type()) != 0) {
        byte[] stored = ValueCodec.toBytes(Casts.convert(before.missing(), before.type()));
        Object value = ValueCodec.fromBytes(column.type(), stored, 0, stored.length);
        draft.columns.set(i, column.withMissing(Values.toText(value)));
      }
    }
    return draft.build();
  }

  /// Returns the routines and triggers that select a field which a type has lost since `before`.
  List<Entry> readersOfDropped(Schema before, int typeId, String field) {
    Set<Integer> ids = new LinkedHashSet<>(List.of(typeId));
    addUsers(typeId, ids);
    return readers(ids).stream()
        .map(ddl.schema()::entry)
        .filter(entry -> lacks(ddl.schema(), entry, field) && !lacks(before, entry, field))
        .toList();
  }

  private void addUsers(int typeId, Set<Integer> ids) {
    for (Entry user : users(typeId)) {
      if (ids.add(user.id())) {
        addUsers(user.id(), ids);
      }
    }
  }

  private boolean lacks(Schema schema, Entry reader, String field) {
    for (RoutineTexts.Text text : RoutineTexts.of(schema, reader.definition())) {
      try {
        if (Identifiers.names(text.query().sql()).contains(field)) {
          var _ = text.resolve(new Binder(schema, ddl.functions(), List.of()), text.query().sql());
        }
      } catch (SqlException e) {
        ddl.statement().checkCancelled();
        if (e.state() == SqlState.UNDEFINED_COLUMN) {
          return true;
        }
      }
    }
    return false;
  }

  /// Adds the entries whose texts read the given ones, directly or not.
  List<Integer> readers(Set<Integer> ids) {
    Set<Integer> seen = new LinkedHashSet<>(ids);
    List<Integer> all = new ArrayList<>(ids);
    for (int i = 0; i < all.size(); i++) {
      for (int id : ddl.schema().catalog().dependents(all.get(i)).keySet()) {
        Entry entry = ddl.schema().entry(id);
        boolean reads =
            entry.query() != null
                || entry.kind() == EntryKind.POLICY
                || entry.kind() == EntryKind.TRIGGER
                || entry.kind() == EntryKind.ROUTINE
                || ddl.schema().entry(all.get(i)).kind() == EntryKind.ROUTINE;
        if (reads && seen.add(id)) {
          all.add(id);
        }
      }
    }
    return all;
  }

  /// Fails if an entry's query or expressions no longer mean what they did.
  void verify(Schema before, int id, int typeId) {
    Entry entry = ddl.schema().entry(id);
    StoredQuery query = entry.query();
    String problem = "its columns would change";
    try {
      for (StoredExpressions.Text text : StoredExpressions.of(entry.definition())) {
        text.check(ddl);
      }
      if (entry.definition() instanceof Policy policy) {
        policy
            .conditions()
            .forEach(each -> new Binder(ddl.schema(), ddl.functions(), List.of()).refine(each));
      }
      if (query == null || width(ddl.schema(), entry) == width(before, before.entry(id))) {
        return;
      }
    } catch (SqlException e) {
      ddl.statement().checkCancelled();
      problem = e.reason();
    }
    throw new SqlException(
            SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
            "cannot alter %s, because %s depends on it; drop that first"
                .formatted(ddl.describe(ddl.schema().entry(typeId)), ddl.describe(entry)))
        .withDetail(problem);
  }

  private int width(Schema schema, Entry view) {
    return new Binder(schema, ddl.functions(), List.of()).width(view);
  }
}
