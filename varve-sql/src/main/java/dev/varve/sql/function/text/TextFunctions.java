package dev.varve.sql.function.text;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;
import static dev.varve.sql.function.ScalarFunction.Trait.VARIADIC;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Strict;
import dev.varve.sql.type.Substrings;
import dev.varve.sql.type.TextCase;
import dev.varve.sql.type.UnicodeEscapes;
import dev.varve.sql.type.Values;
import java.text.Normalizer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/// Functions on text. Positions count code points from 1.
public final class TextFunctions {
  /// A longer list of characters becomes a set.
  private static final int SCANNED_CHARACTERS_MAX = 64;

  private TextFunctions() {}

  static void addTo(Builtins f) {
    f.add("lower lcase(text) text", a -> TextCase.lower(a.text(0)));
    f.add("upper ucase(text) text", a -> TextCase.upper(a.text(0)));
    f.add("length len char_length character_length(text) int", a -> length(a.text(0)));
    f.add("octet_length(text) int", a -> (long) a.text(0).getBytes(UTF_8).length);
    f.add("octet_length(bpchar) int", a -> (long) a.get(0).toString().getBytes(UTF_8).length);
    f.add("||(any, any) text", TextFunctions::concatenate);
    f.add("concat(any) text", a -> join("", a, 0), VARIADIC, ACCEPTS_NULL);
    f.add(
        "concat_ws(text, any) text",
        a -> a.values()[0] == null ? null : join(a.text(0), a, 1),
        VARIADIC,
        ACCEPTS_NULL);
    f.add("substr substring(text, int, int?) text", TextFunctions::substring);
    f.add("trim btrim(text, text?) text", a -> trim(a, true, true));
    f.add("ltrim(text, text?) text", a -> trim(a, true, false));
    f.add("rtrim(text, text?) text", a -> trim(a, false, true));
    f.add("replace(text, text, text) text", a -> replace(a, a.text(0), a.text(1), a.text(2)));
    f.add("reverse(text) text", TextFunctions::reverse);
    f.add("left leftstr str_left(text, int) text", a -> slice(a.text(0), 0, kept(a)));
    f.add(
        "right rightstr str_right(text, int) text",
        a -> slice(a.text(0), length(a.text(0)) - kept(a), Long.MAX_VALUE));
    f.add("repeat(text, int) text", a -> repeat(a, a.text(0), a.integer(1)));
    f.add("lpad(text, int, text?) text", a -> padding(a) + slice(a.text(0), 0, a.integer(1)));
    f.add("rpad(text, int, text?) text", a -> slice(a.text(0), 0, a.integer(1)) + padding(a));
    f.add("strpos instr(text, text) int", TextFunctions::position);
    f.add("starts_with ^@(text, text) bool", a -> a.text(0).startsWith(a.text(1)));
    f.add("split_part(text, text, int) text", TextFunctions::splitPart);
    f.add("initcap(text) text", a -> capitalize(a));
    f.add("translate(text, text, text) text", TextFunctions::translate);
    f.add("ascii(text) int", a -> a.text(0).isEmpty() ? 0L : a.text(0).codePointAt(0));
    f.add("chr(int) text", a -> character((int) a.integer(0)));
    f.add("overlay(text, text, int, int?) text", TextFunctions::overlay);
    f.add("bit_length(text) int", a -> 8L * a.text(0).getBytes(UTF_8).length);
    f.add("casefold(text) text", a -> foldCase(a.text(0)));
    f.add("unistr(text) text", a -> UnicodeEscapes.resolve(a.text(0), '\\', true));
    f.add("normalize(text, text?) text", TextFunctions::normalize);
    f.add("is_normalized(text, text?) bool", a -> NormalForms.isNormalized(a.text(0), form(a)));
    f.add(
        "unicode_assigned(text) bool", a -> a.text(0).codePoints().allMatch(Character::isDefined));
    addRadix(f, "to_bin", 2);
    addRadix(f, "to_oct", 8);
    addRadix(f, "to_hex", 16);
    RegexFunctions.addTo(f);
    BytesFunctions.addTo(f);
    FormatFunctions.addTo(f);
    SplitFunctions.addTo(f);
  }

  private static void addRadix(Builtins f, String name, int radix) {
    f.add(name + "(int) text", a -> Integer.toUnsignedString((int) a.integer(0), radix));
    f.add(name + "(bigint) text", a -> Long.toUnsignedString(a.integer(0), radix));
  }

  private static long length(String text) {
    return text.codePointCount(0, text.length());
  }

  private static String capitalize(Arguments a) {
    int[] points = codePoints(a, 0).toArray();
    for (int i = 0; i < points.length; i++) {
      boolean inWord = i > 0 && Character.isLetterOrDigit(points[i - 1]);
      points[i] = inWord ? Character.toLowerCase(points[i]) : Character.toUpperCase(points[i]);
    }
    return new String(points, 0, points.length);
  }

  /// Charges the arrays into which the code points of an argument are collected.
  private static IntStream codePoints(Arguments a, int index) {
    a.context().chargeScratch(10L * a.text(index).length());
    return a.text(index).codePoints();
  }

  public static String translate(Arguments a) {
    int[] from = codePoints(a, 1).toArray();
    int[] to = codePoints(a, 2).toArray();
    Map<Integer, Integer> replacements = new HashMap<>();
    for (int i = 0; i < from.length; i++) {
      replacements.putIfAbsent(from[i], i < to.length ? to[i] : -1);
    }
    int[] points =
        codePoints(a, 0).map(c -> replacements.getOrDefault(c, c)).filter(c -> c >= 0).toArray();
    return new String(points, 0, points.length);
  }

  private static long kept(Arguments a) {
    return a.integer(1) < 0 ? length(a.text(0)) + a.integer(1) : a.integer(1);
  }

  private static String slice(String text, long from, long to) {
    int length = (int) length(text);
    int start = Math.clamp(from, 0, length);
    int end = Math.clamp(to, start, length);
    return length == text.length()
        ? text.substring(start, end)
        : text.substring(text.offsetByCodePoints(0, start), text.offsetByCodePoints(0, end));
  }

  static long substringLength(Arguments a) {
    long count = a.count() > 2 ? a.integer(2) : 1L << 40;
    if (count < 0) {
      throw new SqlException(SqlState.SUBSTRING_ERROR, "a substring's length cannot be negative");
    }
    return count;
  }

  static String substring(Arguments a) {
    return slice(a.text(0), a.integer(1) - 1, a.integer(1) - 1 + substringLength(a));
  }

  private static String concatenate(Arguments a) {
    String left = Values.toText(a.get(0), a.types().get(0), a.context());
    String right = Values.toText(a.get(1), a.types().get(1), a.context());
    Builtins.checkSize(a, (long) left.length() + right.length());
    return left + right;
  }

  private static String join(String separator, Arguments a, int first) {
    StringJoiner result = new StringJoiner(separator);
    for (int i = first; i < a.count(); i++) {
      if (a.values()[i] != null) {
        Builtins.checkSize(
            a, result.add(Values.output(a.get(i), a.types().get(i), a.context())).length());
      }
    }
    return result.toString();
  }

  static String trim(Arguments a, boolean leading, boolean trailing) {
    String text = a.text(0);
    IntPredicate unwanted = memberOf(a.text(1, " "));
    int start = 0;
    int end = text.length();
    while (leading && start < end && unwanted.test(text.codePointAt(start))) {
      start = text.offsetByCodePoints(start, 1);
    }
    while (trailing && start < end && unwanted.test(text.codePointBefore(end))) {
      end = text.offsetByCodePoints(end, -1);
    }
    return text.substring(start, end);
  }

  private static IntPredicate memberOf(String characters) {
    if (characters.length() <= SCANNED_CHARACTERS_MAX) {
      return c -> characters.indexOf(c) >= 0;
    }
    BitSet members = new BitSet();
    characters.codePoints().forEach(members::set);
    return members::get;
  }

  private static String replace(Arguments a, String text, String from, String to) {
    if (from.isEmpty()) {
      return text;
    }
    long count = occurrences(text, from);
    long size = text.length() + count * (to.length() - from.length());
    Builtins.checkSize(a, size);
    if (count == 0) {
      return text;
    }
    a.context().chargeScratch(2 * size);
    StringBuilder out = new StringBuilder((int) size);
    int copied = 0;
    for (int at; (at = Substrings.indexOf(text, from, copied)) >= 0; copied = at + from.length()) {
      out.append(text, copied, at).append(to);
    }
    return out.append(text, copied, text.length()).toString();
  }

  private static String repeat(Arguments a, String text, long count) {
    Builtins.checkSize(a, text.length() * count);
    if (text.chars().anyMatch(c -> c > 0xff)) {
      a.context().chargeScratch(2L * text.length() * count);
    }
    return text.repeat((int) Math.max(0, count));
  }

  private static String padding(Arguments a) {
    String fill = a.text(2, " ");
    long missing = a.integer(1) - length(a.text(0));
    if (!fill.isEmpty()) {
      Builtins.checkSize(a, missing);
      a.context().chargeScratch(3 * missing);
    }
    return fill.isEmpty()
        ? ""
        : slice(repeat(a, fill, Math.ceilDiv(missing, length(fill))), 0, missing);
  }

  public static String splitPart(Arguments a) {
    if (a.integer(2) == 0) {
      throw Builtins.invalid("the field position must not be zero");
    }
    String text = a.text(0);
    String separator = a.text(1);
    if (separator.isEmpty()) {
      return Math.abs(a.integer(2)) == 1 ? text : "";
    }
    long index =
        a.integer(2) > 0 ? a.integer(2) - 1 : a.integer(2) + 1 + occurrences(text, separator);
    int start = 0;
    for (; index > 0 && start >= 0; index--) {
      int at = Substrings.indexOf(text, separator, start);
      start = at < 0 ? -1 : at + separator.length();
    }
    if (index < 0 || start < 0) {
      return "";
    }
    int end = Substrings.indexOf(text, separator, start);
    return text.substring(start, end < 0 ? text.length() : end);
  }

  private static long occurrences(String text, String part) {
    long count = 0;
    for (int at = 0; (at = Substrings.indexOf(text, part, at)) >= 0; at += part.length()) {
      count++;
    }
    return count;
  }

  private static String character(int code) {
    if (!Character.isValidCodePoint(code) || Character.getType(code) == Character.SURROGATE) {
      throw Builtins.invalid(code + " is not a Unicode character");
    }
    if (code == 0) {
      Strict.reject(SqlState.PROGRAM_LIMIT_EXCEEDED, "null character not permitted");
    }
    return Character.toString(code);
  }

  static String reverse(Arguments a) {
    return new StringBuilder(a.text(0)).reverse().toString();
  }

  public static long position(Arguments a) {
    int at = Substrings.indexOf(a.text(0), a.text(1), 0);
    return at < 0 ? 0 : 1 + a.text(0).codePointCount(0, at);
  }

  static String overlay(Arguments a) {
    long start = a.integer(2);
    if (start < 1) {
      throw new SqlException(SqlState.SUBSTRING_ERROR, "a substring's length cannot be negative");
    }
    long end = start + (a.count() > 3 ? a.integer(3) : length(a.text(1)));
    String head = slice(a.text(0), 0, start - 1);
    String tail = slice(a.text(0), Casts.checkRange(end, SqlType.INTEGER) - 1, Long.MAX_VALUE);
    Builtins.checkSize(a, (long) head.length() + a.text(1).length() + tail.length());
    return head + a.text(1) + tail;
  }

  private static String foldCase(String text) {
    return TextCase.lower(TextCase.upper(text)).replace('ς', 'σ');
  }

  private static Normalizer.Form form(Arguments a) {
    try {
      return Normalizer.Form.valueOf(TextCase.upper(a.text(1, "NFC")));
    } catch (IllegalArgumentException _) {
      throw Builtins.invalid("invalid normalization form: " + Values.describe(a.text(1)));
    }
  }

  private static String normalize(Arguments a) {
    a.context().chargeScratch(8L * a.text(0).length());
    String normal = NormalForms.normalize(a.text(0), form(a));
    Builtins.checkSize(a, normal.length());
    return normal;
  }
}
