package dev.varve.sql.function;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.Routine;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.UserOperator;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The names behind `regproc` and `regoper`, and behind `regprocedure` and `regoperator`, which add
/// the types of the arguments.
record RoutineNames(Schema schema) {
  /// A function or operator. A prefix operator has 0 as its first argument.
  private record Signature(long oid, Namespace home, String name, List<Long> arguments) {}

  static boolean reads(ObjectIdType kind) {
    return isOperator(kind) || hasArguments(kind) || kind.equals(ObjectIdType.REGPROC);
  }

  private static boolean isOperator(ObjectIdType kind) {
    return kind.equals(ObjectIdType.REGOPER) || kind.equals(ObjectIdType.REGOPERATOR);
  }

  private static boolean hasArguments(ObjectIdType kind) {
    return kind.equals(ObjectIdType.REGPROCEDURE) || kind.equals(ObjectIdType.REGOPERATOR);
  }

  long oid(ObjectIdType kind, String text) {
    String written = text.strip();
    int open = hasArguments(kind) ? outsideQuotes(written, '(', 0) : written.length();
    if (hasArguments(kind) && (open == written.length() || !written.endsWith(")"))) {
      throw new SqlException(
          SqlState.INVALID_TEXT_REPRESENTATION,
          "expected a name and its arguments in parentheses, found " + Values.describe(text));
    }
    List<Signature> found = named(name(kind, written.substring(0, open).strip()));
    if (hasArguments(kind)) {
      List<Long> arguments = arguments(written.substring(open + 1, written.length() - 1));
      found = found.stream().filter(each -> each.arguments.equals(arguments)).limit(1).toList();
    }
    String what = (isOperator(kind) ? "operator " : "function ") + Names.quote(written);
    if (found.isEmpty()) {
      throw new SqlException(SqlState.UNDEFINED_FUNCTION, what + " does not exist");
    }
    if (found.stream().map(Signature::arguments).distinct().count() > 1) {
      throw new SqlException(SqlState.AMBIGUOUS_FUNCTION, "there is more than one " + what);
    }
    return found.getFirst().oid;
  }

  private static Name name(ObjectIdType kind, String text) {
    int dot = text.lastIndexOf('.');
    return isOperator(kind)
        ? new Name(
            dot < 0 ? null : Name.parse(text.substring(0, dot)).text(), text.substring(dot + 1), -1)
        : Name.parse(text);
  }

  /// Returns the position of a character that is in no quotes or parentheses, or the length.
  private static int outsideQuotes(String text, char wanted, int from) {
    boolean quoted = false;
    for (int i = from, depth = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == wanted && !quoted && depth == 0) {
        return i;
      }
      quoted ^= c == '"';
      depth += quoted ? 0 : c == '(' ? 1 : c == ')' ? -1 : 0;
    }
    return text.length();
  }

  private List<Long> arguments(String list) {
    List<Long> types = new ArrayList<>();
    for (int from = 0; !list.isBlank() && from <= list.length(); ) {
      int end = outsideQuotes(list, ',', from);
      String type = list.substring(from, end).strip();
      types.add(
          type.equalsIgnoreCase("none")
              ? 0
              : new CatalogNames(schema).oid(ObjectIdType.REGTYPE, type));
      from = end + 1;
    }
    return types;
  }

  /// Returns the signatures with a name, in the order of the search path.
  private List<Signature> named(Name name) {
    List<Signature> found = new ArrayList<>();
    if (name.schema() == null || name.schema().equals(Namespace.PG_CATALOG.name())) {
      BuiltinRoutines.named(name.text()).forEach(routine -> found.add(signature(routine)));
    }
    schema.routines(name).forEach(routine -> found.add(signature(routine)));
    UserOperator.named(schema, name).forEach(operator -> found.add(signature(operator)));
    return found;
  }

  private Signature signature(UserOperator operator) {
    List<SqlType> operands = operator.operands();
    return new Signature(
        Oids.of(operator.id()),
        schema.namespace(schema.entry(operator.id())),
        operator.name(),
        List.of(
            operands.size() == 1 ? 0L : Routine.oid(operands.getFirst()),
            (long) Routine.oid(operands.getLast())));
  }

  private static Signature signature(BuiltinRoutines.Routine routine) {
    List<Long> arguments = new ArrayList<>(routine.parameters());
    if (routine.isOperator() && arguments.size() == 1) {
      arguments.addFirst(0L);
    }
    return new Signature(routine.oid(), Namespace.PG_CATALOG, routine.name(), arguments);
  }

  private Signature signature(Routine routine) {
    return new Signature(
        Oids.of(routine.id()),
        schema.namespace(schema.entry(routine.id())),
        routine.name(),
        routine.inputs().stream().map(each -> (long) Routine.oid(each.type())).toList());
  }

  private @Nullable Signature find(long oid) {
    if (RoutineText.find(schema, oid) instanceof Routine own) {
      return signature(own);
    }
    for (Entry entry : Oids.owners(schema, oid)) {
      if (entry.definition() instanceof UserOperator own && Oids.of(entry) == oid) {
        return signature(own);
      }
    }
    BuiltinRoutines.Routine routine = BuiltinRoutines.find(oid);
    return routine == null ? null : signature(routine);
  }

  /// The schema is written unless the rest alone leads back to the identifier.
  @Nullable String name(ObjectIdType kind, long oid) {
    Signature own = find(oid);
    if (own == null) {
      return null;
    }
    List<Signature> rivals =
        named(new Name(own.name, -1)).stream()
            .filter(each -> !hasArguments(kind) || each.arguments.equals(own.arguments))
            .toList();
    boolean bare =
        !rivals.isEmpty()
            && rivals.getFirst().home.equals(own.home)
            && rivals.stream().allMatch(each -> each.arguments.equals(own.arguments));
    String name =
        (bare ? "" : Parser.quote(own.home.name()) + ".")
            + (isOperator(kind) ? own.name : Parser.quote(own.name));
    return !hasArguments(kind)
        ? name
        : own.arguments.stream()
            .map(t -> t == 0 ? "NONE" : new CatalogNames(schema).name(ObjectIdType.REGTYPE, t))
            .collect(Collectors.joining(",", name + "(", ")"));
  }
}
