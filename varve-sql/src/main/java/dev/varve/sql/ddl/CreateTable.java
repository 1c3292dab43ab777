package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Ancestry;
import dev.varve.sql.catalog.Check;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.Validity;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Fills and saves the empty draft of a new table.
final class CreateTable {
  /// A table named by `LIKE`.
  private record Copied(Table source, Set<String> included) {}

  private final TableDraft draft;
  private final List<Copied> copied = new ArrayList<>();

  /// The comments that `LIKE` copies, by part.
  private final Map<String, String> comments = new HashMap<>();

  /// The defaults and checks that name a missing relation, which may be this table.
  private final List<Consumer<TableDraft>> postponed = new ArrayList<>();

  CreateTable(TableDraft draft) {
    this.draft = draft;
  }

  void define(Ddl.CreateTable create) {
    Ddl.PartitionOf of = create.partitionOf();
    if (of != null) {
      new PartitionDefinitions(draft)
          .copyColumns(new Attachments(draft.ddl).parent(of.parent()), create.columns());
    }
    new Parents(draft).copyColumns(create);
    for (int i = 0; of == null && i <= create.columns().size(); i++) {
      for (Ddl.Like like : create.likes()) {
        if (like.columnsBefore() == i) {
          copyColumns(like);
        }
      }
      if (i < create.columns().size()) {
        Ddl.ColumnSpec column = create.columns().get(i);
        new Parents(draft).declareColumn(column.name(), draft.ddl.type(column.type()));
        draft.collate(column.name(), column.type());
      }
    }
    ColumnDefinitions columns = new ColumnDefinitions(draft);
    for (Ddl.ColumnSpec column : create.columns()) {
      if (column.generator() != null) {
        columns.define(column);
      } else if (column.defaultValue() != null) {
        addOrPostpone(table -> new ColumnDefinitions(table).define(column));
      }
    }
    draft.columns.stream().filter(c -> c.generatedSql() != null).forEach(columns::checkExpression);
    TableOptions.applyAutoIncrement(draft, create.options());
    draft.hint(create.options());
    List<Ddl.Constraint> constraints = withoutRepeatedKeys(create.constraints());
    add(constraints, c -> c instanceof Ddl.NotNull);
    for (int i = 0; i < draft.columns.size(); i++) {
      if (draft.columns.get(i).autoIncrement()) {
        draft.requireNotNull(i);
      }
    }
    draft.series = SeriesOptions.create(draft, create.options());
    Distributing.define(draft, create.options());
    if (create.partitionBy() != null) {
      new PartitionDefinitions(draft).defineKey(create.partitionBy());
    }
    add(constraints, c -> !(c instanceof Ddl.NotNull || c instanceof Ddl.ForeignKey));
    copied.forEach(this::copyConstraints);
    // A foreign key may refer to a key of the same table that is declared after it.
    add(constraints, c -> c instanceof Ddl.ForeignKey);
    Distributing.addSlotIndex(draft, create.options());
    Distributing.awaitKey(draft);
    Table saved = draft.save();
    if (!postponed.isEmpty()) {
      TableDraft again = new TableDraft(draft.ddl, saved);
      postponed.forEach(step -> step.accept(again));
      again.save();
    }
    if (of != null) {
      new Attachments(draft.ddl).attachNew(draft.original.id(), of);
    }
    if (!create.parents().isEmpty()) {
      new InheritedConstraints(draft.ddl, draft.original.id()).addToNew();
    }
    comments.forEach(
        (part, text) ->
            draft.ddl.put(draft.ddl.schema().entry(draft.original.id()).withComment(part, text)));
  }

  private void add(List<Ddl.Constraint> constraints, Predicate<Ddl.Constraint> wanted) {
    for (Ddl.Constraint constraint : constraints.stream().filter(wanted).toList()) {
      if (constraint instanceof Ddl.Check) {
        addOrPostpone(table -> Constraints.addToNew(table, constraint));
      } else {
        Constraints.addToNew(draft, constraint);
      }
    }
  }

  private void addOrPostpone(Consumer<TableDraft> step) {
    try {
      step.accept(draft);
    } catch (SqlException e) {
      if (e.state() != SqlState.UNDEFINED_TABLE) {
        throw e;
      }
      postponed.add(step);
    }
  }

  /// Keeps one of several equal keys: the primary key, or the first. It takes a name from the rest.
  private static List<Ddl.Constraint> withoutRepeatedKeys(List<Ddl.Constraint> constraints) {
    List<Ddl.Constraint> kept = new ArrayList<>();
    Map<List<Object>, Integer> positions = new HashMap<>();
    for (Ddl.Constraint constraint : constraints) {
      Integer at =
          constraint instanceof Ddl.Key key
              ? positions.putIfAbsent(identity(key), kept.size())
              : null;
      if (at != null
          && constraint instanceof Ddl.Key key
          && kept.get(at) instanceof Ddl.Key first
          && !(first.primary() && key.primary())) {
        Ddl.Key main = key.primary() ? key : first;
        Name name = main.name() != null ? main.name() : key.primary() ? first.name() : key.name();
        kept.set(
            at,
            new Ddl.Key(
                name,
                main.primary(),
                main.columns(),
                main.included(),
                main.nullsNotDistinct(),
                main.options(),
                main.checking()));
      } else {
        kept.add(constraint);
      }
    }
    return kept;
  }

  private static List<Object> identity(Ddl.Key key) {
    return List.of(
        key.columns().stream().map(Name::text).toList(),
        key.included().stream().map(Name::text).toList(),
        key.nullsNotDistinct(),
        Constraints.deferral(key.checking()));
  }

  private void copyColumns(Ddl.Like like) {
    Entry entry = draft.ddl.schema().relation(like.source());
    if (entry.kind() == EntryKind.SEQUENCE) {
      throw DdlContext.error(
          SqlState.WRONG_OBJECT_TYPE, "relation", like.source(), "is invalid in LIKE clause");
    }
    if (entry.kind() == EntryKind.TABLE && entry.definition() instanceof Table table) {
      copied.add(new Copied(table, like.included()));
    }
    for (Column source : entry.definition().columns()) {
      Name name = new Name(source.name(), like.source().position());
      new Parents(draft).declareColumn(name, source.type());
      draft.collate(name, entry.hints().collation(source));
      copyComment(like.included(), entry, Entry.part(source), Entry.part(draft.column(name)));
      if (source.rejectsNull()) {
        draft.requireNotNull(draft.position(name));
      }
      if (source.generatedSql() != null && like.included().contains("generated")) {
        draft.change(name, c -> c.withGeneration(source.generation(), source.generatedSql()));
      } else if (source.isIdentity() && like.included().contains("identity")) {
        new IdentityColumns(draft).copy(name, source);
      } else if (source.defaultSql() != null && like.included().contains("defaults")) {
        draft.change(
            name, c -> c.withDefault(source.defaultSql()).withSequence(source.sequenceId(), false));
      }
    }
  }

  private void copyConstraints(Copied like) {
    Entry entry = draft.ddl.schema().entry(like.source().id());
    if (like.included().contains("constraints")) {
      for (Check check : like.source().checks()) {
        String name = new ConstraintNames(draft).choose(new Name(check.name(), -1), List.of(), "");
        draft.checks.add(
            new Check(
                name,
                check.sql(),
                check.validity().enforced() ? Validity.VALID : check.validity()));
        draft.ancestry =
            draft.ancestry.withWithheld(
                Ancestry.part(check), !like.source().ancestry().passes(check));
        copyComment(like.included(), entry, Entry.constraintPart(name), Entry.constraintPart(name));
      }
    }
    if (like.included().contains("indexes")) {
      for (Index index : like.source().finishedIndexes()) {
        Index copy =
            new IndexDefinitions(draft)
                .copy(index.withPositions(draft.build().positionsOf(like.source())));
        copyComment(like.included(), entry, Entry.part(index), Entry.part(copy));
        draft.hint(Entry.part(copy), entry.hints().of(Entry.part(index)), Map.of());
      }
    }
  }

  private void copyComment(Set<String> included, Entry source, String from, String to) {
    String text = source.comments().get(from);
    if (text != null && included.contains("comments")) {
      comments.put(to, text);
    }
  }
}
