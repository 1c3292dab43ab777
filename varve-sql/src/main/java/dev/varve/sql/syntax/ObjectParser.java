package dev.varve.sql.syntax;

import dev.varve.sql.syntax.ObjectCommand.MappingChange;
import dev.varve.sql.type.CastContext;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.TextCase;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses the statements about users' operators, casts and text search configurations.
record ObjectParser(Tokens in, QueryParser queries) {
  /// The options of an operator that only help PostgreSQL's planner.
  private static final Set<String> HINTS =
      Tokens.words("commutator negator restrict join hashes merges");

  /// Parses a statement, or returns null if the next one is of another kind.
  @Nullable Ddl statement() {
    Name verb = new Name(in.peek().text(), in.position());
    boolean comment = in.peek().is("comment") && in.peek(1).is("on");
    int at = comment ? 2 : 1;
    String noun =
        in.peek(at).is("text") && in.peek(at + 2).is("configuration")
            ? "text search configuration"
            : in.peek(at).is("cast")
                    || (in.peek(at).is("operator")
                        && !in.peek(at + 1).is("class")
                        && !in.peek(at + 1).is("family"))
                ? in.peek(at).text()
                : null;
    if (noun == null || !(in.accept("comment", "on") || in.acceptAny("create", "alter", "drop"))) {
      return null;
    }
    in.expect(noun.split(" ", -1));
    ObjectCommand command =
        switch (verb.text()) {
          case "create" ->
              noun.equals("operator")
                  ? createOperator()
                  : noun.equals("cast") ? createCast() : createConfiguration();
          case "alter" -> alter(target(noun));
          case "drop" -> {
            boolean ifExists = in.accept("if", "exists");
            yield new ObjectCommand.Drop(
                in.list(() -> target(noun)),
                ifExists,
                !in.accept("restrict") && in.accept("cascade"));
          }
          default -> new ObjectCommand.Comment(target(noun), RoutineParser.comment(in));
        };
    return AccessParser.of(
        TextCase.upper(comment ? verb.text() : verb.text() + " " + noun),
        new Name(noun, verb.position()),
        new AccessCommand.OfObject(command));
  }

  private ObjectCommand.Target target(String noun) {
    if (!noun.equals("operator")) {
      return noun.equals("cast") ? cast() : new ObjectCommand.Configuration(in.tableName());
    }
    Name symbol = symbol();
    List<TypeName> operands = new ArrayList<>();
    in.expect("(");
    if (!in.accept("none")) {
      operands.add(TypeParser.parse(in));
    }
    in.expect(",");
    operands.add(TypeParser.parse(in));
    in.expect(")");
    return new ObjectCommand.Operator(symbol, operands);
  }

  private Name symbol() {
    int at = in.position();
    String schema = in.peek(1).is(".") ? in.name().text() : null;
    if (schema != null) {
      in.expect(".");
    }
    if (in.peek().kind() == Token.Kind.PARAMETER
        || in.peek(1).kind() == Token.Kind.PARAMETER
        || in.peek(1).isOperator()) {
      throw in.unsupported(
          "an operator that has a question mark, or that ends with a built-in prefix operator,");
    }
    if (!in.peek().isOperator()) {
      throw in.expected("an operator");
    }
    return new Name(schema, in.next().text(), at);
  }

  private ObjectCommand createOperator() {
    Name symbol = symbol();
    Name function = null;
    TypeName left = null;
    TypeName right = null;
    in.expect("(");
    do {
      if (in.accept("function", "=") || in.accept("procedure", "=")) {
        function = RoutineParser.name(in);
      } else if (in.accept("leftarg", "=")) {
        left = TypeParser.parse(in);
      } else if (in.accept("rightarg", "=")) {
        right = TypeParser.parse(in);
      } else {
        skipHint();
      }
    } while (in.accept(","));
    in.expect(")");
    if (function == null || right == null) {
      throw in.error(
          SqlState.INVALID_FUNCTION_DEFINITION,
          "operator "
              + (function == null ? "function" : "right argument type")
              + " must be specified");
    }
    return new ObjectCommand.CreateOperator(
        new ObjectCommand.Operator(symbol, left == null ? List.of(right) : List.of(left, right)),
        function);
  }

  private void skipHint() {
    if (!HINTS.contains(in.peek().text())) {
      throw in.expected("FUNCTION, LEFTARG or RIGHTARG");
    }
    while (!in.at(",") && !in.at(")") && in.peek().kind() != Token.Kind.END) {
      in.next();
    }
  }

  private ObjectCommand.Cast cast() {
    in.expect("(");
    TypeName source = TypeParser.parse(in);
    in.expect("as");
    TypeName target = TypeParser.parse(in);
    in.expect(")");
    return new ObjectCommand.Cast(source, target);
  }

  private ObjectCommand createCast() {
    ObjectCommand.Cast cast = cast();
    if (in.at("without")) {
      throw in.unsupported("a cast WITHOUT FUNCTION").withHint("Use WITH INOUT.");
    }
    RoutineCommand.Signature function = null;
    if (!in.accept("with", "inout")) {
      in.expect("with", "function");
      function = new RoutineParser(in, queries).signature(RoutineCommand.Kind.FUNCTION);
    }
    return new ObjectCommand.CreateCast(
        cast,
        function,
        in.accept("as", "implicit")
            ? CastContext.IMPLICIT
            : in.accept("as", "assignment") ? CastContext.ASSIGNMENT : CastContext.EXPLICIT);
  }

  private ObjectCommand createConfiguration() {
    Name name = in.tableName();
    in.expect("(");
    boolean copies = in.at("copy");
    in.expect(copies ? "copy" : "parser", "=");
    Name source =
        in.peek().kind() == Token.Kind.STRING
            ? Name.parse(in.next().text())
            : RoutineParser.name(in);
    if (!copies && !source.qualified().matches("(pg_catalog\\.)?default")) {
      throw in.error(
          SqlState.UNDEFINED_OBJECT,
          "text search parser " + Names.quote(source.qualified()) + " does not exist");
    }
    in.expect(")");
    return new ObjectCommand.CreateConfiguration(name, copies ? source : null);
  }

  private ObjectCommand alter(ObjectCommand.Target target) {
    if (target instanceof ObjectCommand.Cast) {
      throw in.error(SqlState.SYNTAX_ERROR, "a cast cannot be altered");
    }
    if (in.accept("owner", "to")) {
      return new ObjectCommand.SetOwner(target, new AccessParser(in).roleName());
    }
    if (in.accept("set", "schema")) {
      return new ObjectCommand.Move(target, in.name());
    }
    if (!(target instanceof ObjectCommand.Configuration configuration)) {
      throw in.expected("OWNER TO or SET SCHEMA");
    }
    return in.accept("rename", "to")
        ? new ObjectCommand.Rename(configuration, in.name())
        : mapping(configuration);
  }

  private ObjectCommand mapping(ObjectCommand.Configuration target) {
    MappingChange change =
        in.at("add") ? MappingChange.ADD : in.at("drop") ? MappingChange.DROP : MappingChange.ALTER;
    in.expect(TextCase.lower(change.name()), "mapping");
    boolean ifExists = change == MappingChange.DROP && in.accept("if", "exists");
    List<Name> tokens = List.of();
    if (change != MappingChange.ALTER || !in.at("replace")) {
      in.expect("for");
      tokens = in.list(in::label);
    }
    if (change == MappingChange.DROP) {
      return new ObjectCommand.ChangeMapping(
          target, ifExists ? MappingChange.DROP_IF_EXISTS : change, tokens, List.of());
    }
    Name old = change == MappingChange.ALTER && in.accept("replace") ? in.tableName() : null;
    in.expect("with");
    return new ObjectCommand.ChangeMapping(
        target,
        old == null ? change : MappingChange.REPLACE,
        tokens,
        old == null ? in.list(in::tableName) : List.of(old, in.tableName()));
  }
}
