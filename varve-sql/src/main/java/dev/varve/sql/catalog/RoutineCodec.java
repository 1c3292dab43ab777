package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.catalog.TaggedRecord.Reader;
import dev.varve.sql.catalog.TaggedRecord.Writer;
import dev.varve.sql.syntax.RoutineCommand.Event;
import dev.varve.sql.syntax.RoutineCommand.Firing;
import dev.varve.sql.syntax.RoutineCommand.Kind;
import dev.varve.sql.syntax.RoutineCommand.Mode;
import dev.varve.sql.syntax.RoutineCommand.Timing;
import dev.varve.sql.type.PseudoType;
import dev.varve.sql.type.SqlType;
import java.util.LinkedHashMap;
import java.util.Map;

/// The stored form of routines and triggers, described in `docs/format/sql.md`.
final class RoutineCodec {
  private RoutineCodec() {}

  static void write(Writer out, Routine routine) {
    out.id(1, routine.id())
        .text(2, routine.name())
        .choice(3, routine.routineKind(), Kind.FUNCTION)
        .records(4, routine.parameters(), RoutineCodec::writeParameter)
        .record(5, routine.result(), RoutineCodec::writeType)
        .flag(6, routine.returnsSet())
        .record(7, routine.options(), RoutineCodec::writeOptions);
    switch (routine.body()) {
      case Routine.Source body ->
          out.record(8, body, (o, b) -> o.text(1, b.language()).text(2, b.text()));
      case Routine.Statements body ->
          out.record(
              9,
              body,
              (o, b) -> o.records(1, b.statements(), EntryCodec::writeQuery).flag(2, b.atomic()));
      case Routine.Fold body -> out.record(10, body, RoutineCodec::writeFold);
    }
  }

  static Routine readRoutine(Reader in) {
    Routine.Body body = in.optionalRecord(8, b -> new Routine.Source(b.text(1), b.text(2)));
    if (body == null) {
      body =
          in.optionalRecord(
              9, b -> new Routine.Statements(b.records(1, EntryCodec::readQuery), b.flag(2)));
    }
    return new Routine(
        in.integer(1),
        in.text(2),
        in.choice(3, Kind.FUNCTION),
        in.records(4, RoutineCodec::readParameter),
        in.record(5, RoutineCodec::readType),
        in.flag(6),
        in.record(7, RoutineCodec::readOptions),
        body != null ? body : in.record(10, RoutineCodec::readFold));
  }

  private static void writeParameter(Writer out, Routine.Parameter parameter) {
    out.choice(1, parameter.mode(), Mode.IN)
        .text(2, parameter.name())
        .record(3, parameter.type(), RoutineCodec::writeType)
        .record(4, parameter.initial(), EntryCodec::writeQuery);
  }

  private static Routine.Parameter readParameter(Reader in) {
    return new Routine.Parameter(
        in.choice(1, Mode.IN),
        in.text(2),
        in.record(3, RoutineCodec::readType),
        in.optionalRecord(4, EntryCodec::readQuery));
  }

  private static void writeType(Writer out, SqlType type) {
    String name = type.definition().identity().name();
    if (type.equals(PseudoType.ofSignature(name))) {
      out.text(2, name);
    } else {
      out.type(1, type);
    }
  }

  private static SqlType readType(Reader in) {
    SqlType pseudo = PseudoType.ofSignature(requireNonNullElse(in.optionalText(2), ""));
    return pseudo != null ? pseudo : in.type(1);
  }

  private static void writeOptions(Writer out, Routine.Options options) {
    out.choice(1, options.volatility(), Routine.Volatility.VOLATILE)
        .flag(2, options.strict())
        .flag(3, options.securityDefiner())
        .flag(4, options.leakproof())
        .text(5, options.parallel())
        .text(6, Double.toString(options.cost()))
        .text(7, Double.toString(options.rows()))
        .records(
            8,
            options.settings().entrySet(),
            (o, s) -> o.text(1, s.getKey()).text(2, s.getValue()));
  }

  private static Routine.Options readOptions(Reader in) {
    Map<String, String> settings = new LinkedHashMap<>();
    in.records(8, s -> Map.entry(s.text(1), s.text(2)))
        .forEach(s -> settings.put(s.getKey(), s.getValue()));
    return new Routine.Options(
        in.choice(1, Routine.Volatility.VOLATILE),
        in.flag(2),
        in.flag(3),
        in.flag(4),
        in.text(5),
        Double.parseDouble(in.text(6)),
        Double.parseDouble(in.text(7)),
        settings);
  }

  private static void writeFold(Writer out, Routine.Fold fold) {
    out.record(1, fold.step(), RoutineCodec::writeCallee)
        .record(2, fold.state(), RoutineCodec::writeType)
        .record(3, fold.finish(), RoutineCodec::writeCallee)
        .flag(4, fold.extra())
        .text(5, fold.initial());
  }

  private static Routine.Fold readFold(Reader in) {
    return new Routine.Fold(
        in.record(1, RoutineCodec::readCallee),
        in.record(2, RoutineCodec::readType),
        in.optionalRecord(3, RoutineCodec::readCallee),
        in.flag(4),
        in.optionalText(5));
  }

  private static void writeCallee(Writer out, Routine.Callee callee) {
    out.id(1, callee.id()).text(2, callee.builtIn());
  }

  private static Routine.Callee readCallee(Reader in) {
    return new Routine.Callee(in.integer(1), in.text(2));
  }

  static void write(Writer out, Trigger trigger) {
    out.id(1, trigger.id())
        .text(2, trigger.name())
        .id(3, trigger.relation())
        .choice(4, trigger.timing(), Timing.AFTER)
        .texts(5, trigger.events().stream().map(Event::name).toList())
        .numbers(6, trigger.slots())
        .flag(7, trigger.forEachRow())
        .record(
            8,
            trigger.when(),
            (o, c) -> o.record(1, c.query(), EntryCodec::writeQuery).numbers(2, c.columns()))
        .record(9, trigger.function(), RoutineCodec::writeCallee)
        .texts(10, trigger.arguments())
        .text(11, trigger.oldTable())
        .text(12, trigger.newTable())
        .record(13, trigger.constraint(), (o, d) -> o.choice(1, d, Deferral.NOT_DEFERRABLE))
        .id(14, trigger.referenced())
        .choice(15, trigger.firing(), Firing.ORIGIN);
  }

  static Trigger readTrigger(Reader in) {
    return new Trigger(
        in.integer(1),
        in.text(2),
        in.integer(3),
        in.choice(4, Timing.AFTER),
        EntryCodec.constants(in, 5, Event.class),
        in.integers(6),
        in.flag(7),
        in.optionalRecord(
            8, c -> new Trigger.Condition(c.record(1, EntryCodec::readQuery), c.integers(2))),
        in.record(9, RoutineCodec::readCallee),
        in.texts(10),
        in.optionalText(11),
        in.optionalText(12),
        in.optionalRecord(13, d -> d.choice(1, Deferral.NOT_DEFERRABLE)),
        in.integer(14),
        in.choice(15, Firing.ORIGIN));
  }
}
