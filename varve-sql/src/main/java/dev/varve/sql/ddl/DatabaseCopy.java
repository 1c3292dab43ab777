package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.InstalledExtension;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Renumbering;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.SearchPath;
import dev.varve.sql.catalog.Sequence;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.SequenceAccess;
import dev.varve.sql.storage.BorrowedTables;
import dev.varve.sql.storage.Sequences;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.schema.TableCopy;
import dev.varve.sql.storage.series.Pins;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Creates a database with the objects and data that its template has in one snapshot.
final class DatabaseCopy {
  private final DdlContext ddl;
  private final StatementContext context;
  private final Entry template;
  private final Entry database;
  private final List<Entry> originals;
  private final Renumbering ids;

  DatabaseCopy(DdlContext ddl, Entry template, Entry database) {
    this.ddl = ddl;
    this.template = template;
    this.database = database;
    context = ddl.statement();
    originals =
        new Schema(ddl.schema().catalog(), SearchPath.PUBLIC.in(template.id()))
            .entries().stream()
                .filter(entry -> entry.kind() != EntryKind.SUBSCRIPTION)
                // An extension in pg_catalog is visible from every database.
                .filter(
                    entry ->
                        !(entry.definition() instanceof InstalledExtension extension)
                            || extension.database() == template.id())
                .toList();
    ids = new Renumbering(originals, template.id(), database.id(), ddl.editor()::newId);
  }

  void run() {
    Schema changed = ddl.schema().with(database);
    List<BorrowedTables.Pair> unchanged = new ArrayList<>();
    for (Entry original : originals) {
      Entry copy = copy(original);
      copy.definition().spaces().forEach(context.transaction()::create);
      changed = changed.with(copy);
      if (original.definition() instanceof Table from && !Renumbering.redirects(from)) {
        unchanged.add(new BorrowedTables.Pair(from, (Table) copy.definition()));
      }
    }
    try (StatementContext snapshot =
        BorrowedTables.of(context.transaction()).borrow(context, unchanged)) {
      ddl.editor().set(withDefaultPrivileges(changed));
      copyData(snapshot);
    }
  }

  private void copyData(StatementContext snapshot) {
    // The functions of index expressions resolve their names in the session's database.
    int home = ddl.schema().path().database();
    enter(database.id());
    try {
      originals.forEach(original -> copyData(original, snapshot));
    } finally {
      enter(home);
    }
    snapshot.session().largeObjects(template.id()).copyTo(database.id());
  }

  private void enter(int id) {
    context.transaction().session().names.database(id);
    context.schema(context.schema());
  }

  private Entry copy(Entry original) {
    if (original.definition() instanceof Table table && table.distribution() != null) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "a template cannot have a distributed table, such as " + Names.quote(table.name()));
    }
    Entry copy = ids.copy(original).with(Entry.Flag.SYNCED, false);
    boolean followsOwner =
        original.definition() instanceof Namespace
            && original.name().equals(Namespace.PUBLIC.name())
            && Objects.equals(original.grants().owner(), template.grants().owner());
    return followsOwner ? copy.with(copy.grants().withOwner(database.grants().owner())) : copy;
  }

  private Schema withDefaultPrivileges(Schema schema) {
    Schema changed = schema;
    for (Entry entry : schema.catalog().entries()) {
      if (entry.definition() instanceof Role role) {
        List<Role.Defaults> all = new ArrayList<>(role.defaults());
        for (Role.Defaults each : role.defaults()) {
          if (each.database() == template.id() && each.existsIn(schema.catalog())) {
            all.add(
                new Role.Defaults(
                    database.id(), ids.id(each.namespace()), each.kind(), each.acl()));
          }
        }
        if (all.size() > role.defaults().size()) {
          changed = changed.with(entry.with(role.withDefaults(all)));
        }
      }
    }
    return changed;
  }

  private void copyData(Entry original, StatementContext snapshot) {
    Entry copy = ddl.schema().entry(ids.id(original.id()));
    if (copy.definition() instanceof Sequence sequence) {
      SequenceAccess.Position position = new Sequences(context).position(original.id());
      ddl.editor().start(sequence, position.last(), position.called());
    } else if (original.definition() instanceof Table from
        && copy.definition() instanceof Table to) {
      new TableCopy(context, ddl.editor(), ids).run(snapshot, from, to);
      Pins pins = new Pins(context);
      pins.list(from).forEach(range -> pins.set(to, range, true));
    }
  }
}
