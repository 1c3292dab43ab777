package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Dependency;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Securable;
import dev.varve.sql.catalog.Sequence;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.SequenceOptions;
import dev.varve.sql.syntax.SequenceOptions.Option;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Defines and alters the serial, identity and `AUTO_INCREMENT` columns of a draft.
///
/// The first two own a sequence. `AUTO_INCREMENT`, and all three in upgraded tables, use the
/// table's counter.
record IdentityColumns(TableDraft draft) {
  private SequenceDefinitions sequences() {
    return new SequenceDefinitions(draft.ddl);
  }

  static void requireInteger(Name column, SqlType type) {
    if (!type.isInteger()) {
      throw new SqlException(
              SqlState.INVALID_PARAMETER_VALUE,
              "identity column type must be smallint, integer, or bigint")
          .at(column.position());
    }
  }

  void add(Name name, Ddl.Generator generator) {
    requireInteger(name, draft.column(name).type());
    if (generator instanceof Ddl.AutoIncrement counter) {
      if (draft.columns.stream().anyMatch(IdentityColumns::usesCounter)) {
        throw draft.invalid("can have only one AUTO_INCREMENT column").at(name.position());
      }
      draft.change(name, c -> c.withSequence(0, true));
      raise(draft.column(name), counter.start());
    } else if (generator instanceof Ddl.Identity identity) {
      addSequence(name, identity.options());
      draft.change(name, c -> c.withGeneration(generation(identity.always()), null));
    } else {
      String next = sequences().nextValueSql(addSequence(name, SequenceOptions.NONE).id());
      draft.change(name, c -> c.withDefault(next));
    }
  }

  private static boolean usesCounter(Column column) {
    return column.autoIncrement() && column.sequenceId() == 0;
  }

  private static Column.Generation generation(boolean always) {
    return always ? Column.Generation.ALWAYS : Column.Generation.BY_DEFAULT;
  }

  private Sequence addSequence(Name name, SequenceOptions options) {
    requireOwnOptions(options);
    Name given = options.name();
    if (given != null && given.schema() != null && draft.ddl.home(given) != draft.namespace) {
      throw DdlContext.error(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "sequence",
          given,
          "must be in the same schema as its table");
    }
    Column column = draft.column(name);
    Sequence sequence =
        sequences()
            .create(
                draft.namespace,
                new ConstraintNames(draft)
                    .chooseRelation(given, List.of(name.text()), "seq", false),
                column.type(),
                options,
                Dependency.ownedBy(draft.original.id(), column.slot()));
    Entry table = draft.ddl.schema().catalog().find(draft.original.id());
    if (table != null) {
      Privileges.requireNewName(draft.ddl.statement(), table);
      draft.ddl.put(
          draft
              .ddl
              .schema()
              .entry(sequence.id())
              .with(Entry.Flag.UNLOGGED, table.flags().contains(Entry.Flag.UNLOGGED))
              .with(
                  draft
                      .ddl
                      .statement()
                      .rights()
                      .forPartOf(table, Securable.SEQUENCE, draft.ddl.schema().path().database())));
    }
    draft.change(name, c -> c.withSequence(sequence.id(), true));
    return sequence;
  }

  private static void requireOwnOptions(SequenceOptions options) {
    if (options.type() != null || options.owner() != null) {
      throw new SqlException(
          SqlState.SYNTAX_ERROR,
          "the sequence of an identity column takes neither AS nor OWNED BY");
    }
  }

  /// Makes a column an identity column like another, with a sequence of its own.
  void copy(Name name, Column source) {
    SequenceOptions options = SequenceOptions.NONE;
    if (source.sequenceId() != 0) {
      Sequence old = sequence(source);
      options =
          new SequenceOptions(
              Map.of(
                  Option.START,
                  Optional.of(old.start()),
                  Option.INCREMENT,
                  Optional.of(old.increment()),
                  Option.MINVALUE,
                  Optional.of(old.min()),
                  Option.MAXVALUE,
                  Optional.of(old.max()),
                  Option.CACHE,
                  Optional.of(old.cache())),
              old.cycle(),
              null,
              null,
              null);
    }
    add(name, new Ddl.Identity(source.generation() == Column.Generation.ALWAYS, options));
  }

  private Sequence sequence(Column column) {
    return (Sequence) draft.ddl.schema().entry(column.sequenceId()).definition();
  }

  /// Applies the table option `AUTO_INCREMENT`.
  void startAt(long next) {
    raise(
        draft.columns.stream()
            .filter(Column::autoIncrement)
            .findFirst()
            .orElseThrow(() -> draft.invalid("has no auto-increment column")),
        next);
  }

  private void raise(Column column, long next) {
    if (next < 1) {
      throw draft.invalid("cannot start its auto-increment values below 1");
    }
    if (usesCounter(column)) {
      draft.ddl.editor().raiseAutoIncrement(draft.space, next - 1);
    } else {
      draft.ddl.editor().raiseSequence(column.sequenceId(), next - 1);
    }
  }

  void addTo(Name name, Ddl.Identity identity) {
    Column column = draft.column(name);
    String problem =
        !column.notNull()
            ? "must be declared NOT NULL before identity can be added"
            : column.isIdentity()
                ? "is already an identity column"
                : column.defaultSql() != null || column.generatedSql() != null
                    ? "already has a default value"
                    : null;
    if (problem != null) {
      throw new SqlException(
              SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, draft.describe(name) + " " + problem)
          .at(name.position());
    }
    add(name, identity);
  }

  private boolean requireIdentity(Name name, boolean ifExists) {
    if (!draft.column(name).isIdentity()) {
      draft.skipOrFail(
          ifExists,
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          draft.describe(name) + " is not an identity column",
          name);
    }
    return draft.column(name).isIdentity();
  }

  /// A column that uses the table's counter first gets a sequence that continues from it.
  void alter(Ddl.AlterIdentity alter) {
    Name name = alter.column();
    requireIdentity(name, false);
    requireOwnOptions(alter.options());
    if (usesCounter(draft.column(name))) {
      add(name, new Ddl.Identity(false, SequenceOptions.NONE));
      draft
          .ddl
          .editor()
          .raiseSequence(
              draft.column(name).sequenceId(), draft.ddl.editor().lastAutoIncrement(draft.space));
    }
    sequences().alter(draft.column(name).sequenceId(), alter.options());
    Boolean always = alter.always();
    if (always != null) {
      draft.change(name, c -> c.withGeneration(generation(always), null));
    }
  }

  /// Saves the draft without a column's identity.
  void drop(Name name, boolean ifExists) {
    if (requireIdentity(name, ifExists)) {
      int id = draft.column(name).sequenceId();
      draft.change(
          name, c -> c.withSequence(0, false).withGeneration(Column.Generation.NONE, null));
      draft.save();
      if (id != 0) {
        new Drops(draft.ddl, false).drop(List.of(draft.ddl.schema().entry(id)));
      }
    }
  }

  /// Gives a column's sequence the column's new type. That of a serial column only widens.
  void retype(Column column) {
    if (!column.autoIncrement() || usesCounter(column)) {
      return;
    }
    Sequence old = sequence(column);
    if (column.isIdentity() || Sequence.maxOf(column.type()) > Sequence.maxOf(old.type())) {
      draft.ddl.put(
          draft
              .ddl
              .schema()
              .entry(old.id())
              .with(
                  SequenceDefinitions.configure(old, column.type(), SequenceOptions.NONE, false)));
    }
  }

  /// Restarts the sequences that the table owns.
  void restartAll() {
    for (Sequence sequence : Sequence.ownedBy(draft.ddl.schema(), draft.original)) {
      Privileges.requireOwner(draft.ddl.statement(), draft.ddl.schema().entry(sequence.id()));
      sequences().restart(sequence, sequence.start());
    }
  }
}
