package dev.varve.sql.ddl;

import static dev.varve.sql.ddl.DdlContext.error;

import dev.varve.sql.catalog.Dependency;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Sequence;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TableEngine;
import dev.varve.sql.function.SequenceAccess.Position;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.SequenceOptions;
import dev.varve.sql.syntax.SequenceOptions.Option;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Creates and alters sequences.
record SequenceDefinitions(DdlContext ddl) {
  void create(Ddl.CreateSequence create) {
    int namespace = ddl.home(create.name());
    if (create.ifNotExists() && ddl.isTaken(namespace, create.name().text())) {
      ddl.skipExisting(SqlState.DUPLICATE_TABLE, "relation", create.name());
      return;
    }
    create(
        namespace, ddl.newName(namespace, create.name()), SqlType.BIGINT, create.options(), null);
  }

  /// Adds a sequence whose name is known to be free.
  Sequence create(
      int namespace,
      String name,
      SqlType type,
      SequenceOptions options,
      @Nullable Dependency owner) {
    Space space = ddl.editor().newSpace(TableEngine.DEFAULT);
    Sequence sequence =
        configure(
            new Sequence(
                space.id(), name, space, type, 1, 1, 1, Sequence.maxOf(type), 1, false, owner),
            options,
            true);
    sequence = sequence.withOwner(owner(sequence, namespace, options));
    long first = number(options, Option.RESTART, sequence.start(), sequence.start());
    requireInRange(sequence, "RESTART", first);
    ddl.add(namespace, sequence);
    ddl.editor().start(sequence, first, false);
    return sequence;
  }

  void alter(Ddl.AlterSequence alter) {
    Entry entry = new Targets(ddl).owned(Ddl.ObjectKind.SEQUENCE, alter.name(), alter.ifExists());
    if (entry != null) {
      alter(entry.id(), alter.options());
    }
  }

  void alter(int id, SequenceOptions options) {
    Entry entry = ddl.schema().entry(id);
    Sequence sequence = configure((Sequence) entry.definition(), options, false);
    sequence = sequence.withOwner(owner(sequence, entry.namespace(), options));
    if (options.numbers().containsKey(Option.RESTART)) {
      restart(sequence, number(options, Option.RESTART, sequence.start(), sequence.start()));
      return;
    }
    Position position = ddl.statement().sequences().position(id);
    requireInRange(sequence, "RESTART", position.last());
    ddl.put(entry.with(sequence));
  }

  /// Saves a sequence with a new position, whose next value is `first`.
  void restart(Sequence sequence, long first) {
    requireInRange(sequence, "RESTART", first);
    Sequence fresh = sequence.withSpace(ddl.editor().newSpace(TableEngine.DEFAULT));
    ddl.put(ddl.schema().entry(sequence.id()).with(fresh));
    ddl.editor().start(fresh, first, false);
  }

  void rename(Name name, List<Ddl.Change> changes) {
    Entry entry = new Targets(ddl).owned(Ddl.ObjectKind.SEQUENCE, name);
    if (changes.size() > 1 || !(changes.getFirst() instanceof Ddl.RenameTo rename)) {
      throw error(SqlState.WRONG_OBJECT_TYPE, "relation", name, "is a sequence, not a table");
    }
    ddl.put(
        entry.with(
            ((Sequence) entry.definition())
                .withName(ddl.newName(entry.namespace(), rename.name()))));
  }

  /// Returns the default that takes a sequence's next value.
  String nextValueSql(int id) {
    String name = ddl.schema().storedName(ddl.schema().entry(id));
    return "nextval('" + name.replace("'", "''") + "'::regclass)";
  }

  /// @param kept the value if the option is absent
  /// @param standard the value if it asks for the default
  private static long number(SequenceOptions options, Option option, long kept, long standard) {
    Optional<Long> given = options.numbers().get(option);
    return given == null ? kept : given.orElse(standard);
  }

  private Sequence configure(Sequence old, SequenceOptions options, boolean isNew) {
    SqlType type = options.type() == null ? old.type() : ddl.type(options.type());
    return configure(old, type, options, isNew);
  }

  /// Limits that were those of the old type become those of the new one.
  static Sequence configure(Sequence old, SqlType type, SequenceOptions options, boolean isNew) {
    if (!type.isInteger()) {
      throw invalid("sequence type must be smallint, integer, or bigint");
    }
    long increment = number(options, Option.INCREMENT, old.increment(), 1);
    long cache = number(options, Option.CACHE, old.cache(), 1);
    if (increment == 0 || cache < 1) {
      throw invalid(
          increment == 0
              ? "INCREMENT must not be zero"
              : "CACHE (" + cache + ") must be greater than zero");
    }
    long limit = Sequence.maxOf(type);
    long oldLimit = Sequence.maxOf(old.type());
    long standardMax = increment > 0 ? limit : -1;
    long standardMin = increment > 0 ? 1 : ~limit;
    long max =
        number(
            options,
            Option.MAXVALUE,
            isNew ? standardMax : old.max() == oldLimit ? limit : old.max(),
            standardMax);
    long min =
        number(
            options,
            Option.MINVALUE,
            isNew ? standardMin : old.min() == ~oldLimit ? ~limit : old.min(),
            standardMin);
    if (max > limit || min < ~limit) {
      throw invalid(
          (max > limit ? "MAXVALUE (" + max : "MINVALUE (" + min)
              + ") is out of range for sequence data type "
              + type);
    }
    if (min >= max) {
      throw invalid("MINVALUE (" + min + ") must be less than MAXVALUE (" + max + ")");
    }
    long start =
        number(options, Option.START, isNew ? (increment > 0 ? min : max) : old.start(), 0);
    Sequence sequence =
        new Sequence(
            old.id(),
            old.name(),
            old.space(),
            type,
            start,
            increment,
            min,
            max,
            cache,
            options.cycle() == null ? old.cycle() : options.cycle(),
            old.owner());
    requireInRange(sequence, "START", start);
    return sequence;
  }

  private static void requireInRange(Sequence sequence, String option, long value) {
    if (value < sequence.min() || value > sequence.max()) {
      throw invalid(
          "%s value (%d) cannot be %s (%d)"
              .formatted(
                  option,
                  value,
                  value < sequence.min() ? "less than MINVALUE" : "greater than MAXVALUE",
                  value < sequence.min() ? sequence.min() : sequence.max()));
    }
  }

  private static SqlException invalid(String message) {
    return new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
  }

  private @Nullable Dependency owner(Sequence sequence, int namespace, SequenceOptions options) {
    List<Name> names = options.owner();
    if (names == null) {
      return sequence.owner();
    }
    if (sequence.isIdentity(ddl.schema())) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "cannot change ownership of identity sequence");
    }
    if (names.isEmpty()) {
      return null;
    }
    Entry entry = new Targets(ddl).owned(Ddl.ObjectKind.TABLE, names.getFirst());
    if (entry.namespace() != namespace) {
      throw error(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "table",
          names.getFirst(),
          "must be in the same schema as its sequence");
    }
    return Dependency.ownedBy(
        entry.id(), new TableDraft(ddl, (Table) entry.definition()).column(names.getLast()).slot());
  }
}
