package dev.varve.sql.ddl;

import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Definition;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Routine;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.RoutineCommand;
import dev.varve.sql.syntax.RoutineCommand.Kind;
import dev.varve.sql.syntax.TypeName;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.PseudoType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// Finds the routine that a statement names, and the types of signatures.
public record RoutineLookup(Schema schema) {
  /// Resolves the type of a parameter, a result or a variable.
  public SqlType type(RoutineCommand.TypeReference reference) {
    TypeName name = reference.name();
    List<String> path = reference.path();
    if (path.isEmpty()) {
      SqlType pseudo = name.schema() == null ? PseudoType.ofSignature(name.name()) : null;
      return pseudo != null && !name.array() ? pseudo : schema.type(name);
    }
    List<String> relation = reference.ofRow() ? path : path.subList(0, path.size() - 1);
    if (relation.isEmpty()) {
      throw new SqlException(
          SqlState.UNDEFINED_OBJECT, "variable " + Names.quote(name.name()) + " does not exist");
    }
    Definition owner =
        schema
            .relation(
                new Name(
                    relation.size() > 1 ? relation.get(relation.size() - 2) : null,
                    relation.getLast(),
                    name.position()))
            .definition();
    SqlType type =
        reference.ofRow()
            ? UserTypes.of(owner)
            : owner.columns().stream()
                .filter(column -> column.name().equals(path.getLast()))
                .map(Column::type)
                .findAny()
                .orElseThrow(
                    () ->
                        new SqlException(
                            SqlState.UNDEFINED_COLUMN,
                            "column "
                                + Names.quote(path.getLast())
                                + " of "
                                + Names.quote(owner.name())
                                + " does not exist"));
    return name.array() ? type.array() : type;
  }

  /// Returns the routine, or throws.
  public Entry find(RoutineCommand.Signature signature) {
    Name name = signature.name();
    if (name.schema() != null) {
      var _ = schema.namespace(name.schema(), name.position());
    }
    List<RoutineCommand.Parameter> written = signature.parameters();
    List<Routine> found =
        schema.routines(name).stream()
            .filter(each -> written == null ? isOf(each, signature.kind()) : matches(each, written))
            .toList();
    String noun = signature.kind().name().toLowerCase(Locale.ROOT);
    if (found.size() != 1) {
      throw found.isEmpty()
          ? new SqlException(
              SqlState.UNDEFINED_FUNCTION, noun + " " + describe(signature) + " does not exist")
          : new SqlException(
                  SqlState.AMBIGUOUS_FUNCTION,
                  noun + " name " + Names.quote(name.qualified()) + " is not unique")
              .withHint("List the types of its arguments.");
    }
    if (!isOf(found.getFirst(), signature.kind())) {
      throw new SqlException(SqlState.WRONG_OBJECT_TYPE, describe(signature) + " is not a " + noun);
    }
    return schema.entry(found.getFirst().id());
  }

  private static boolean isOf(Routine routine, Kind kind) {
    return kind == Kind.ROUTINE
        || kind == routine.routineKind()
        || (kind == Kind.FUNCTION && routine.routineKind() == Kind.AGGREGATE);
  }

  /// A procedure may also be named with the types of all its parameters.
  private boolean matches(Routine routine, List<RoutineCommand.Parameter> written) {
    List<Integer> inputs =
        written.stream()
            .filter(each -> each.mode().isInput())
            .map(each -> Routine.oid(type(each.type())))
            .toList();
    return inputs.equals(oids(routine.inputs()))
        || (written.stream().allMatch(each -> each.written() == null)
            && inputs.equals(oids(routine.passed())));
  }

  static List<Integer> oids(List<Routine.Parameter> parameters) {
    return parameters.stream().map(each -> Routine.oid(each.type())).toList();
  }

  static String describe(RoutineCommand.Signature signature) {
    List<RoutineCommand.Parameter> parameters =
        requireNonNullElse(signature.parameters(), List.of());
    return parameters.stream()
        .map(each -> each.type().name().name() + (each.type().name().array() ? "[]" : ""))
        .collect(Collectors.joining(", ", signature.name().qualified() + "(", ")"));
  }
}
