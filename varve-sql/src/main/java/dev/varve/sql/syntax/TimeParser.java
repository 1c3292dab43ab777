package dev.varve.sql.syntax;

import dev.varve.sql.syntax.Token.Kind;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.time.IntervalFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Parses the special syntax of dates and times.
final class TimeParser {
  private static final Set<String> FIELDS = Tokens.words("year month day hour minute second");
  private static final Set<String> OTHER_UNITS =
      Tokens.words("years months week weeks days hours minutes seconds");
  private static final Map<String, String> CLOCKS =
      Map.of(
          "current_timestamp", "timestamptz",
          "localtimestamp", "timestamp",
          "current_time", "timetz",
          "localtime", "time");

  private TimeParser() {}

  /// Parses an expression that starts with one of the keywords of this class, or returns null.
  static @Nullable Expr expression(Tokens in, Supplier<Expr> primary) {
    String word = in.peek().text();
    int at = in.position();
    Kind following = in.peek(1).kind();
    boolean precise = in.peek(1).is("(") && in.peek(2).kind() == Kind.NUMBER && in.peek(3).is(")");
    if (precise && CLOCKS.containsKey(word)) {
      in.next();
      return new Expr.Cast(
          new Expr.Call(word, List.of(), at), new TypeName(CLOCKS.get(word), places(in), at), at);
    }
    if (!word.equals("interval")) {
      return null;
    }
    if (precise && in.peek(4).kind() == Kind.STRING) {
      TypeName type = TypeParser.parse(in);
      return new Expr.Cast(primary.get(), type, at);
    }
    if (following != Kind.STRING && following != Kind.PARAMETER && following != Kind.NUMBER) {
      return null;
    }
    in.next();
    if (following != Kind.STRING) {
      in.nonstandard("Write the amount as a string, or multiply an interval by it.");
    }
    Expr amount = primary.get();
    if (!atWord(in, OTHER_UNITS) && (following == Kind.STRING || !atWord(in, FIELDS))) {
      return new Expr.Cast(amount, new TypeName("interval", fields(in), at), at);
    }
    in.nonstandard("Write the unit inside the string.");
    // `INTERVAL 5 DAY` and `INTERVAL ? DAYS` are MySQL's forms.
    Expr unit = cast(new Expr.Literal("1 " + in.next().text(), at), "interval");
    return new Expr.Operation("*", List.of(unit, cast(amount, "double")), at);
  }

  private static Expr cast(Expr operand, String type) {
    int at = operand.position();
    return new Expr.Cast(operand, new TypeName(type, List.of(), at), at);
  }

  private static boolean atWord(Tokens in, Set<String> words) {
    return in.peek().kind() == Kind.WORD && words.contains(in.peek().text());
  }

  private static List<Integer> places(Tokens in) {
    in.expect("(");
    int places = (int) in.integer(Integer.MAX_VALUE);
    in.expect(")");
    return List.of(places);
  }

  /// Parses the optional `DAY TO SECOND(3)` of an interval, as the arguments of its type.
  static List<Integer> fields(Tokens in) {
    if (!atWord(in, FIELDS)) {
      return List.of();
    }
    String words = in.next().text();
    IntervalFields fields =
        IntervalFields.named(in.accept("to") ? words + " to " + in.next().text() : words);
    if (fields == null) {
      throw in.error(SqlState.SYNTAX_ERROR, "invalid fields of an interval");
    }
    boolean precise = fields.last().equals("second") && in.peek().is("(");
    return List.of(precise ? places(in).getFirst() : -1, fields.mask());
  }

  /// Builds `(start, end) OVERLAPS (start, end)`.
  static Expr overlaps(Tokens in, Expr left, Expr right, int at) {
    List<Expr> ends = new ArrayList<>();
    for (Expr side : List.of(left, right)) {
      if (!(side instanceof Expr.Operation row
          && row.operator().equals("row")
          && row.operands().size() == 2)) {
        throw in.error(SqlState.SYNTAX_ERROR, "each side of OVERLAPS must have two values");
      }
      ends.addAll(row.operands());
    }
    return new Expr.Call("overlaps", ends, at);
  }
}
