package dev.varve.sql.function.textsearch;

import static dev.varve.sql.function.textsearch.Characters.END;
import static dev.varve.sql.function.textsearch.Characters.continuesWord;
import static dev.varve.sql.function.textsearch.Characters.isAlphanumeric;
import static dev.varve.sql.function.textsearch.Characters.isAsciiAlphanumeric;
import static dev.varve.sql.function.textsearch.Characters.isAsciiLetter;
import static dev.varve.sql.function.textsearch.Characters.isDigit;
import static dev.varve.sql.function.textsearch.Characters.isLetter;
import static dev.varve.sql.function.textsearch.Characters.isOneOf;
import static dev.varve.sql.function.textsearch.Characters.isSpace;

import dev.varve.sql.type.WorkMeter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/// Splits text as PostgreSQL's default parser does in a UTF-8 locale. A URL or a hyphenated word is
/// followed by its parts. Methods that try one kind of token return null if the text is not one.
public final class Tokenizer implements Iterator<Tokenizer.Token> {
  /// The identifier of the parser in `pg_ts_parser`.
  public static final long OID = 3722;

  /// A token and its text.
  public record Token(TokenKind kind, String text) {}

  private record Span(TokenKind kind, int end) {}

  /// How many `@` signs are followed to decide whether the first belongs to an address.
  private static final int LOOKAHEAD_MAX = 16;

  private final Characters in;
  private final Markup markup;
  private final Deque<Token> urlParts = new ArrayDeque<>(2);
  private int at;
  private boolean inHyphenated;
  private int lookahead;

  /// No host name or address starts in this range, so that a long chain is scanned once.
  private int noHostFrom;

  private int noHostUntil;

  /// Starts at the beginning of a text.
  public Tokenizer(String text) {
    in = new Characters(text);
    markup = new Markup(in);
  }

  @Override
  public boolean hasNext() {
    return !urlParts.isEmpty() || in.at(at) != END;
  }

  @Override
  public Token next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    if (!urlParts.isEmpty()) {
      return urlParts.remove();
    }
    // Recognizing a token can take a scan of the remaining text.
    WorkMeter.spend(WorkMeter.ITEM + (in.text().length() - at) / 64);
    Span part = inHyphenated ? part(at) : null;
    Span span = part != null ? part : scan(at);
    String text = in.text().substring(at, span.end);
    boolean hyphenated = span.kind.isCompound() && span.kind != TokenKind.URL;
    if (span.kind == TokenKind.URL) {
      urlParts.add(new Token(TokenKind.HOST, text.substring(0, text.indexOf('/'))));
      urlParts.add(new Token(TokenKind.URL_PATH, text.substring(text.indexOf('/'))));
    }
    inHyphenated = hyphenated || part != null;
    at = hyphenated ? at : span.end;
    return new Token(span.kind, text);
  }

  private Span scan(int start) {
    int c = in.at(start);
    Span span = null;
    if (c == '<') {
      span = span(TokenKind.TAG, markup.tag(start));
    } else if (!markup.hidden) {
      span =
          switch (c) {
            case '-', '+' -> signed(start);
            case '&' -> span(TokenKind.ENTITY, markup.entity(start));
            case '~', '/', '.' -> path(start);
            default -> isAlphanumeric(c) ? alphanumeric(start) : null;
          };
    }
    return span != null
        ? span
        : new Span(
            TokenKind.BLANK,
            in.skip(
                start + Character.charCount(c),
                next ->
                    next != '<'
                        && (markup.hidden || !(isAlphanumeric(next) || isOneOf(next, "-+&/")))));
  }

  private static @Nullable Span span(TokenKind kind, int end) {
    return end < 0 ? null : new Span(kind, end);
  }

  private Span alphanumeric(int start) {
    boolean number = isDigit(in.at(start));
    int run = in.skip(start, number ? Characters::isDigit : Characters::isAsciiLetter);
    Span span = number ? exponent(run) : null;
    if (span == null && run > start) {
      span = host(run);
    }
    if (span == null && number && !continuesWord(in.at(run))) {
      span = in.at(run) == '/' ? path(run) : fraction(run);
      return span != null ? span : new Span(TokenKind.UINT, run);
    }
    return span != null ? span : word(start);
  }

  private int wordEnd(int start) {
    return in.skip(start, c -> continuesWord(c) || isDigit(c));
  }

  /// Chooses a kind by whether the range has digits, or else characters beyond ASCII.
  private TokenKind classify(
      int start, int end, TokenKind ascii, TokenKind letters, TokenKind mixed) {
    TokenKind kind = ascii;
    for (int i = start; i < end; i++) {
      char c = in.text().charAt(i);
      if (isDigit(c)) {
        return mixed;
      }
      kind = c < 0x80 ? kind : letters;
    }
    return kind;
  }

  private Span word(int start) {
    int end = wordEnd(start);
    TokenKind kind = classify(start, end, TokenKind.ASCIIWORD, TokenKind.WORD, TokenKind.NUMWORD);
    Span longer =
        switch (kind == TokenKind.WORD && in.at(end) != '-' ? END : in.at(end)) {
          case '-' -> hyphenated(start, end);
          case '@' -> kind == TokenKind.NUMWORD ? email(end) : null;
          case '/' -> path(end);
          case '.' -> isFileCharacter(in.at(end + 1)) ? path(end + 1) : null;
          case ':' ->
              kind == TokenKind.ASCIIWORD && in.text().startsWith("//", end + 1)
                  ? new Span(TokenKind.PROTOCOL, end + 3)
                  : null;
          default -> null;
        };
    return longer != null ? longer : new Span(kind, end);
  }

  /// A part of a hyphenated word may start with digits, but must have a letter.
  private boolean startsPart(int start) {
    int digits = in.skip(start, Characters::isDigit);
    return digits > start ? continuesWord(in.at(digits)) : isLetter(in.at(start));
  }

  private @Nullable Span hyphenated(int start, int firstEnd) {
    int end = firstEnd;
    while (in.at(end) == '-' && startsPart(end + 1)) {
      end = wordEnd(end + 1);
    }
    return end == firstEnd
        ? null
        : new Span(
            classify(start, end, TokenKind.ASCIIHWORD, TokenKind.HWORD, TokenKind.NUMHWORD), end);
  }

  private @Nullable Span part(int start) {
    if (in.at(start) == '-') {
      return wordEnd(start + 1) > start + 1 ? new Span(TokenKind.BLANK, start + 1) : null;
    }
    int end = wordEnd(start);
    return startsPart(start)
        ? new Span(
            classify(
                start,
                end,
                TokenKind.HWORD_ASCIIPART,
                TokenKind.HWORD_PART,
                TokenKind.HWORD_NUMPART),
            end)
        : null;
  }

  private @Nullable Span signed(int start) {
    int end = in.skip(start + 1, Characters::isDigit);
    if (end == start + 1) {
      return null;
    }
    Span longer = in.at(end) == '.' ? fraction(end) : exponent(end);
    if (longer == null) {
      return new Span(TokenKind.INT, end);
    }
    return longer.kind == TokenKind.VERSION ? new Span(TokenKind.BLANK, start + 1) : longer;
  }

  /// Continues a number at a point, as a decimal or a version.
  private @Nullable Span fraction(int point) {
    int end = point;
    int groups = 0;
    for (; in.at(end) == '.' && isDigit(in.at(end + 1)); groups++) {
      end = in.skip(end + 1, Characters::isDigit);
    }
    if (groups != 1) {
      return groups == 0 ? null : new Span(TokenKind.VERSION, end);
    }
    Span scientific = exponent(end);
    return scientific != null ? scientific : new Span(TokenKind.FLOAT, end);
  }

  private @Nullable Span exponent(int letter) {
    int digits = letter + (isOneOf(in.at(letter + 1), "+-") ? 2 : 1);
    return isOneOf(in.at(letter), "eE") && isDigit(in.at(digits))
        ? new Span(TokenKind.SFLOAT, in.skip(digits, Characters::isDigit))
        : null;
  }

  /// Continues a first label as a host name, URL or address. A host name ends with a point and at
  /// least two letters.
  private @Nullable Span host(int from) {
    if (from >= noHostFrom && from < noHostUntil) {
      return null;
    }
    int host = -1;
    int end = in.skip(from, Characters::isAsciiAlphanumeric);
    while (isOneOf(in.at(end), ".-_") && isAsciiAlphanumeric(in.at(end + 1))) {
      int letters = in.at(end) == '.' ? in.skip(end + 1, Characters::isAsciiLetter) : end;
      boolean domain = letters > end + 2 && !isDigit(in.at(letters));
      end = in.skip(end + 1, Characters::isAsciiAlphanumeric);
      host = domain ? end : host;
    }
    Span email = in.at(end) == '@' ? email(end) : null;
    if (email != null) {
      return email;
    }
    if (host < 0) {
      if (lookahead == 0) {
        noHostFrom = from;
        noHostUntil = end;
      }
      return null;
    }
    if (in.at(host) == ':' && isDigit(in.at(host + 1))) {
      host = in.skip(host + 1, Characters::isDigit);
    }
    int url =
        in.at(host) == '/' && lookahead == 0
            ? in.skip(host, c -> c > ' ' && c < 0x7f && !isOneOf(c, "\"<>\\^`{|}"))
            : host;
    return url > host + 1 ? new Span(TokenKind.URL, url) : new Span(TokenKind.HOST, host);
  }

  private @Nullable Span email(int sign) {
    if (lookahead == LOOKAHEAD_MAX || !isAsciiAlphanumeric(in.at(sign + 1))) {
      return null;
    }
    lookahead++;
    Span domain = alphanumeric(sign + 1);
    lookahead--;
    return domain.kind == TokenKind.HOST ? new Span(TokenKind.EMAIL, domain.end) : null;
  }

  private static boolean isFileCharacter(int c) {
    return isAsciiLetter(c) || isDigit(c) || c == '_';
  }

  /// Reads path components, each of which may start with `~`, `.` or `..`.
  private @Nullable Span path(int start) {
    int accepted = -1;
    int end = in.at(start) == '/' ? start + 1 : start;
    while (true) {
      int component = end;
      if (in.text().startsWith("..", end)) {
        end += 2;
        accepted = in.at(end) == END || in.at(end) == '/' || isSpace(in.at(end)) ? end : accepted;
      } else {
        end += isOneOf(in.at(end), "~.") ? 1 : 0;
        if (isFileCharacter(in.at(end)) && (component != start || in.at(start) != '.')) {
          do {
            end = in.skip(end + 1, c -> isFileCharacter(c) || c == '-');
          } while (in.at(end) == '.' && isFileCharacter(in.at(end + 1)));
          accepted = end;
        }
      }
      if (end == component || in.at(end++) != '/') {
        return span(TokenKind.FILE, accepted);
      }
    }
  }
}
