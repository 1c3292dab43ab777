package dev.varve.sql.function.time;

import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.number.NumberTemplate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A template of `to_char`, `to_date` and `to_timestamp`, in PostgreSQL's notation.
public final class DateTemplate {
  /// A pattern. Where one spelling starts with another, the longer comes first.
  enum Code {
    ERA_DOTTED(0, "A.D.", "B.C."),
    MERIDIEM_DOTTED(0, "A.M.", "P.M."),
    ERA(0, "AD", "BC"),
    MERIDIEM(0, "AM", "PM"),
    CC(2),
    DAY(0, "DAY", "Day"),
    DDD(3),
    DD(2),
    DY(0, "DY", "Dy"),
    D(1),
    FF1(1),
    FF2(2),
    FF3(3),
    FF4(4),
    FF5(5),
    FF6(6),
    FX(0),
    HH24(2),
    HH12(2, "HH12", "HH"),
    IDDD(3),
    ID(1),
    IW(2),
    IYYY(4),
    IYY(3),
    IY(2),
    I(1),
    J(1),
    MI(2),
    MM(2),
    MONTH(0, "MONTH", "Month"),
    MON(0, "MON", "Mon"),
    MS(3),
    OF(0),
    Q(1),
    RM(0),
    SSSS(4, "SSSSS", "SSSS"),
    SS(2),
    TZH(0),
    TZM(2),
    TZ(0),
    US(6),
    WW(2),
    W(1),
    YEAR_WITH_COMMA(5, "Y,YYY"),
    YYYY(4),
    YYY(3),
    YY(2),
    Y(1),
    /// A space or a punctuation mark outside quotes.
    SEPARATOR(0, ""),
    LITERAL(0, "");

    /// The usual number of digits, or 0 if this is not a number.
    final int width;

    @SuppressWarnings("ImmutableEnumChecker")
    private final List<String> spellings;

    Code(int width, String... spellings) {
      this.width = width;
      List<String> all = new ArrayList<>();
      for (String spelling : spellings.length == 0 ? new String[] {name()} : spellings) {
        all.addAll(List.of(spelling, spelling.toLowerCase(Locale.ROOT)));
      }
      this.spellings = all.stream().filter(spelling -> !spelling.isEmpty()).toList();
    }

    boolean isPattern() {
      return !spellings.isEmpty();
    }
  }

  /// A pattern as it was spelled, or one character of other text.
  ///
  /// @param fill whether `FM` (or, before a name, `TM`) turns padding off
  /// @param ordinal `TH`, `th` or nothing
  record Part(Code code, String text, boolean fill, String ordinal) {}

  private static final Code[] CODES = Code.values();

  /// A statement usually applies one template to many rows.
  private static volatile DateTemplate last = new DateTemplate("");

  final List<Part> parts = new ArrayList<>();
  private final String source;

  private DateTemplate(String source) {
    this.source = source;
    boolean quoted = false;
    for (int at = 0; at < source.length(); ) {
      int end = quoted ? at : pattern(at);
      if (end > at) {
        at = end;
      } else if (source.charAt(at) == '"') {
        quoted = !quoted;
        at++;
      } else {
        boolean escapes =
            source.charAt(at) == '\\'
                && (quoted ? at + 1 < source.length() : source.startsWith("\"", at + 1));
        int start = escapes ? at + 1 : at;
        at = source.offsetByCodePoints(start, 1);
        Code code = !quoted && isSeparator(source.charAt(start)) ? Code.SEPARATOR : Code.LITERAL;
        parts.add(new Part(code, source.substring(start, at), false, ""));
      }
    }
  }

  public static DateTemplate of(String source) {
    if (source.length() > NumberTemplate.LENGTH_MAX) {
      throw Builtins.invalid("a template may have at most 10,000 characters");
    }
    DateTemplate template = last;
    if (!template.source.equals(source)) {
      template = new DateTemplate(source);
      last = template;
    }
    return template;
  }

  /// Adds the pattern at `start`, if there is one, and returns the end of what was read.
  private int pattern(int start) {
    String prefix = find(start, List.of("FM", "fm", "TM", "tm"));
    int at = prefix == null ? start : start + 2;
    for (Code code : CODES) {
      String spelling = find(at, code.spellings);
      if (spelling != null) {
        String suffix = find(at + spelling.length(), List.of("TH", "th", "SP"));
        boolean fill = prefix != null && (prefix.equalsIgnoreCase("FM") || code.width == 0);
        parts.add(
            new Part(code, spelling, fill, suffix == null || suffix.equals("SP") ? "" : suffix));
        return at + spelling.length() + (suffix == null ? 0 : 2);
      }
    }
    return at;
  }

  private @Nullable String find(int at, List<String> spellings) {
    for (String spelling : spellings) {
      if (source.startsWith(spelling, at)) {
        return spelling;
      }
    }
    return null;
  }

  static boolean isSeparator(char c) {
    return c < 0x7f && (c > ' ' ? !Character.isLetterOrDigit(c) : Character.isWhitespace(c));
  }
}
