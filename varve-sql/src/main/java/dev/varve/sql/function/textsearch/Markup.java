package dev.varve.sql.function.textsearch;

import static dev.varve.sql.function.textsearch.Characters.END;
import static dev.varve.sql.function.textsearch.Characters.isAlphanumeric;
import static dev.varve.sql.function.textsearch.Characters.isAsciiAlphanumeric;
import static dev.varve.sql.function.textsearch.Characters.isAsciiLetter;
import static dev.varve.sql.function.textsearch.Characters.isOneOf;
import static dev.varve.sql.function.textsearch.Characters.isSpace;

import java.util.HexFormat;

/// Recognizes XML tags and entities. Each method returns the end of the token, or -1.
final class Markup {
  private final Characters in;

  /// Whether the text is that of a `script` or `style` element, which is ignored.
  boolean hidden;

  private boolean commentsEnd = true;

  Markup(Characters in) {
    this.in = in;
  }

  int entity(int start) {
    int from = start + 1;
    int end;
    if (in.at(from) != '#') {
      end = startsName(from) ? nameEnd(from) : from;
    } else if (isOneOf(in.at(++from), "xX")) {
      end = in.skip(++from, HexFormat::isHexDigit);
    } else {
      end = in.skip(from, Characters::isDigit);
    }
    return end > from && in.at(end) == ';' ? end + 1 : -1;
  }

  private boolean startsName(int at) {
    return isAsciiLetter(in.at(at)) || isOneOf(in.at(at), ":_");
  }

  private int nameEnd(int at) {
    return in.skip(at, c -> isAlphanumeric(c) || isOneOf(c, ":_.-"));
  }

  int tag(int start) {
    String text = in.text();
    if (text.startsWith("<!--", start)) {
      int close = commentsEnd ? text.indexOf("-->", start + 4) : -1;
      commentsEnd = close >= 0;
      return close < 0 ? -1 : close + 3;
    }
    if (text.startsWith("<?x", start) || text.regionMatches(true, start, "<!d", 0, 3)) {
      return attributes(start + 3);
    }
    boolean closing = in.at(start + 1) == '/';
    int name = start + (closing ? 2 : 1);
    if (closing ? !isAsciiLetter(in.at(name)) : !startsName(name)) {
      return -1;
    }
    int end = nameEnd(name);
    if (in.at(end) != '>' && !isSpace(in.at(end))) {
      return text.startsWith("/>", end) ? end + 2 : -1;
    }
    String element = text.substring(name, end);
    if (element.equalsIgnoreCase("script") || element.equalsIgnoreCase("style")) {
      hidden = !closing;
    }
    return attributes(end);
  }

  private int attributes(int from) {
    for (int at = from; ; at++) {
      at = in.skip(at, c -> isAsciiAlphanumeric(c) || isSpace(c) || isOneOf(c, "=-_#/:.&?%~"));
      int quote = in.at(at);
      if (quote != '"' && quote != '\'') {
        return quote == '>' ? at + 1 : -1;
      }
      for (at++; in.at(at) != quote; at += in.at(at) == '\\' ? 2 : 1) {
        if (in.at(at) == END) {
          return -1;
        }
      }
    }
  }
}
