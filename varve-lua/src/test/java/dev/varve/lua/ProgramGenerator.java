package dev.varve.lua;

import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Writes random programs that end, and whose results Lua 5.1 defines. Many of their statements
/// fail, so each runs in `pcall`.
final class ProgramGenerator {
  private static final String[] NUMBERS =
      "0 1 2 3 7 -1 -3 0.5 2.75 10 255 1e3 1700000000123 1e-7 0x10 1e300".split(" ", -1);
  private static final String[] STRINGS = {
    "''",
    "'a'",
    "'10'",
    "' 2 '",
    "'0x1F'",
    "'Hello, World'",
    "'a=1;bb=22;'",
    "'(x(y))'",
    "'\\200\\n'",
    "'1e2'",
    "'aXb.c'"
  };
  private static final String[] PATTERN_ITEMS =
      "a l . %a %d %s %w %p %W [a-c] [^=;] [%d.] ( ) () %b() %f[%w] %1 * + - ? ^ $ % [ ="
          .split(" ", -1);

  private final Random random;

  ProgramGenerator(long seed) {
    random = new Random(seed);
  }

  private String pick(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  String program() {
    StringBuilder text =
        new StringBuilder(
            """
            local out, a, b, c, t = {}, 1, 2, 3, {4, 5, 6, x = 7}
            local function log(...) out[#out + 1] = {select('#', ...), ...} return ... end
            local o = setmetatable({}, {__index = function(_, k) return k end, __call = function(_, ...) return ... end,
              __add = function() return 11 end, __concat = function() return 'cat' end, __unm = function() return 12 end})
            """);
    for (int i = 0; i < 12; i++) {
      text.append(
          "log(pcall(function(...) local d, e = 8, 9 %s return d, e end, 13, 14))\n"
              .formatted(statement(3)));
    }
    return text + "return out, a, b, c, t";
  }

  private String variable() {
    return pick("a", "b", "c", "d", "e");
  }

  private String target() {
    return random.nextInt(4) > 0 ? variable() : pick("t.x", "t.y", "t['z']");
  }

  private String statement(int depth) {
    String kind =
        depth == 0
            ? pick("set", "log")
            : pick(
                "set",
                "log",
                "log",
                "swap",
                "local",
                "if",
                "for",
                "each",
                "while",
                "repeat",
                "function",
                "two",
                "two");
    return switch (kind) {
      case "set" -> target() + " = " + number(2) + ";";
      case "log" -> "log(%s, %s);".formatted(any(2), any(3));
      case "swap" ->
          "%s, t.w, %s = %s, %s;".formatted(pick("a", "d"), pick("b", "e"), number(2), any(2));
      case "local" ->
          "do local %s, %s = %s; %s end"
              .formatted(variable(), variable(), any(2), statement(depth - 1));
      case "if" ->
          "if %s then %s\nelseif %s then %s else %s end"
              .formatted(
                  condition(2),
                  statement(depth - 1),
                  condition(2),
                  statement(depth - 1),
                  statement(0));
      case "for" ->
          "for %s = %s do %s if %s then break end end"
              .formatted(
                  variable(),
                  pick("1, 3", "3, 1, -1", "0, 1, 0.5", "2, 1"),
                  statement(depth - 1),
                  condition(1));
      case "each" ->
          "for %s, %s in ipairs{%s, 1} do %s end"
              .formatted(variable(), variable(), number(1), statement(depth - 1));
      case "while" ->
          "do local n = 0 while n < 3 and (%s) do n = n + 1 %s end end"
              .formatted(condition(1), statement(depth - 1));
      case "repeat" ->
          "do local n = 0 repeat n = n + 1 local m = n %s until m > 2 or %s end"
              .formatted(statement(depth - 1), condition(1));
      case "function" ->
          "do local function f(%s, ...) %s return %s, ... end log(f(%s)) log(f(1, 2)) end"
              .formatted(variable(), statement(depth - 1), any(1), any(1));
      default -> statement(depth - 1) + "\n" + statement(depth - 1);
    };
  }

  private String any(int depth) {
    return switch (random.nextInt(depth == 0 ? 3 : 10)) {
      case 0 -> pick("nil", "true", "false", "...", "t[2]", "t.none", "(...)");
      case 1, 3 -> number(depth);
      case 2, 4 -> string(depth);
      case 5 -> condition(depth - 1);
      case 6 -> "{%s, k = %s, %s}".formatted(any(depth - 1), any(depth - 1), any(depth - 1));
      case 7 -> "%s(%s, %s)".formatted(pick("log", "o"), any(depth - 1), any(depth - 1));
      case 8 -> "string.%s(%s, %s)".formatted(pick("find", "match"), string(depth - 1), pattern());
      default -> "(%s %s %s)".formatted(any(depth - 1), pick("and", "or"), any(depth - 1));
    };
  }

  private String condition(int depth) {
    return switch (random.nextInt(depth == 0 ? 3 : 6)) {
      case 0 -> number(depth) + pick(" < ", " <= ", " > ", " >= ") + number(depth);
      case 1 -> string(0) + pick(" < ", " >= ", " == ") + string(0);
      case 2 -> any(0) + pick(" == ", " ~= ") + any(0);
      case 3 -> "not (" + condition(depth - 1) + ")";
      default -> condition(depth - 1) + pick(" and ", " or ") + condition(depth - 1);
    };
  }

  private String number(int depth) {
    return switch (random.nextInt(depth == 0 ? 2 : 9)) {
      case 0 -> pick(NUMBERS);
      case 1 -> variable();
      case 2, 3 -> number(depth - 1) + pick(" + ", " - ", " * ") + number(depth - 1);
      case 4 -> "(%s) %s".formatted(number(depth - 1), pick("/ 3", "% 7", "% -2.5", "^ 2"));
      case 5 -> "#(" + string(depth - 1) + ")";
      case 6 ->
          "math.%s(%s, 4)"
              .formatted(pick("floor", "abs", "max", "min", "fmod", "modf"), number(depth - 1));
      case 7 -> "(tonumber(%s) or 5)".formatted(string(depth - 1));
      default ->
          pick("(o + 1)", "(-o)", "o[3]", "t[1]", "select('#', ...)", "('7' + 1)", "(t.none + 1)");
    };
  }

  private String string(int depth) {
    return switch (random.nextInt(depth == 0 ? 1 : 8)) {
      case 0 -> pick(STRINGS);
      case 1 ->
          "(%s .. %s .. %s)"
              .formatted(string(depth - 1), pick("3 ", "1.5 ", "o", "t[3]"), string(depth - 1));
      case 2 ->
          "(%s):sub(%d, %d)"
              .formatted(string(depth - 1), random.nextInt(-6, 6), random.nextInt(-6, 9));
      case 3 -> "(%s):%s(2)".formatted(string(depth - 1), pick("rep", "upper", "lower", "reverse"));
      case 4 ->
          "(%s):gsub(%s, %s)"
              .formatted(
                  string(depth - 1),
                  pattern(),
                  pick("'<%0>'", "'%1%2'", "''", "string.len", "{a = 1}"));
      case 5, 6 ->
          "string.format('%%%s%s%s%s', %s)"
              .formatted(
                  pick("", "-", "0", "+", " ", "#"),
                  pick("", "8"),
                  pick("", ".0", ".3", ".17"),
                  pick("d", "x", "e", "f", "g", "G", "i", "u"),
                  pick(NUMBERS));
      default -> "tostring(%s)".formatted(pick(NUMBERS));
    };
  }

  private String pattern() {
    return Stream.generate(() -> pick(PATTERN_ITEMS))
        .limit(random.nextInt(1, 6))
        .collect(Collectors.joining("", "'", "'"));
  }
}
