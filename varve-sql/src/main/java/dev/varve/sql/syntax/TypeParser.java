package dev.varve.sql.syntax;

import dev.varve.sql.syntax.Token.Kind;
import dev.varve.sql.type.geometry.GeometryType;
import java.util.List;
import java.util.Set;

/// Parses the names of types.
final class TypeParser {
  private static final Set<String> CONTINUATIONS = Tokens.words("precision varying");

  /// The types whose length is 1 by default, except before a literal.
  private static final Set<String> FIXED_TEXT = Tokens.words("char character nchar");

  private TypeParser() {}

  static TypeName parse(Tokens in) {
    if (!in.atName()) {
      throw in.expected("a type");
    }
    int at = in.position();
    String schema = null;
    boolean keyword = in.peek().kind() == Kind.WORD && !in.peek(1).is(".");
    String name = in.name().text();
    while (in.accept(".")) {
      schema =
          name.equals("pg_catalog") && !TypeName.YIELDING.contains(in.peek().text()) ? null : name;
      name = in.label().text();
    }
    if (name.equals("national") && in.acceptAny("character", "char")) {
      name = "character";
    }
    if ((name.equals("double") && in.at("precision")) || in.at("varying")) {
      name += " " + in.next().text();
    }
    List<Integer> arguments =
        !in.at("(")
            ? List.of()
            : name.equals("geometry") || name.equals("geography")
                ? shapeModifiers(in)
                : in.parenthesized(() -> modifier(in));
    if (name.equals("interval") && arguments.isEmpty()) {
      arguments = TimeParser.fields(in);
    }
    if (in.accept("without", "time")) {
      in.expect("zone");
    } else if (in.accept("with", "time")) {
      in.expect("zone");
      name += "tz";
    }
    if (schema == null && name.equals("char") && !keyword) {
      name = "\"char\"";
    } else if (arguments.isEmpty()
        && (FIXED_TEXT.contains(name) || (keyword && name.equals("bit")))
        && in.peek().kind() != Kind.STRING) {
      arguments = List.of(1);
    }
    return new TypeName(schema, name, arguments, arraySuffix(in), at);
  }

  /// Reads `(Polygon, 4326)`.
  private static List<Integer> shapeModifiers(Tokens in) {
    in.expect("(");
    int kind = GeometryType.modifierOf(in.next().text());
    List<Integer> arguments = in.accept(",") ? List.of(kind, modifier(in)) : List.of(kind);
    in.expect(")");
    return arguments;
  }

  private static int modifier(Tokens in) {
    return (in.accept("-") ? -1 : 1) * (int) in.integer(Integer.MAX_VALUE);
  }

  /// As in PostgreSQL, declared sizes and dimensions have no effect.
  static boolean arraySuffix(Tokens in) {
    boolean array = in.accept("array");
    while (in.accept("[")) {
      if (!in.at("]")) {
        in.integer(Integer.MAX_VALUE);
      }
      in.expect("]");
      array = true;
    }
    return array;
  }

  /// Returns whether a type and a string follow, as in `numeric(5, 2) '1.5'`.
  static boolean atTypedLiteral(Tokens in) {
    int ahead = in.peek(1).is(".") ? 3 : 1;
    if (in.peek(ahead).kind() == Kind.WORD && CONTINUATIONS.contains(in.peek(ahead).text())) {
      ahead++;
    }
    if (in.peek(ahead).is("(") && in.peek(ahead + 1).kind() == Kind.NUMBER) {
      ahead += in.peek(ahead + 2).is(",") && in.peek(ahead + 3).kind() == Kind.NUMBER ? 4 : 2;
      if (!in.peek(ahead++).is(")")) {
        return false;
      }
    }
    if ((in.peek(ahead).is("with") || in.peek(ahead).is("without"))
        && in.peek(ahead + 1).is("time")) {
      ahead += 3;
    }
    return in.peek(ahead).kind() == Kind.STRING;
  }
}
