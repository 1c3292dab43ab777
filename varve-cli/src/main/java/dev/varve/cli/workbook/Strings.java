package dev.varve.cli.workbook;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the text of cells, which is in the sheet or in a shared list.
final class Strings {
  /// A surrogate pair, or another UTF-16 unit.
  private static final Pattern ESCAPE =
      Pattern.compile(
          "_x((?i:d[89ab])\\p{XDigit}{2})__x((?i:d[c-f])\\p{XDigit}{2})_"
              + "|_x(?!(?i:d[89a-f]))(\\p{XDigit}{4})_");

  private Strings() {}

  /// Reads the list of shared strings.
  static List<String> shared(XmlPart xml) throws IOException {
    List<String> strings = new ArrayList<>();
    while (xml.nextChild(1, "si")) {
      strings.add(rich(xml));
    }
    xml.finish();
    return strings;
  }

  /// Reads a string that may consist of runs in several fonts, without its phonetic guides.
  static String rich(XmlPart xml) throws IOException {
    StringBuilder text = new StringBuilder();
    for (int string = xml.depth(); xml.nextChild(string); ) {
      if (xml.name().equals("t")) {
        xml.appendText(text);
      } else if (xml.name().equals("r")) {
        while (xml.nextChild(string + 1, "t")) {
          xml.appendText(text);
        }
      }
    }
    return unescape(text.toString());
  }

  /// A workbook spells a character that XML lacks, such as a carriage return, as `_x000D_`.
  static String unescape(String text) {
    if (!text.contains("_x")) {
      return text;
    }
    return ESCAPE
        .matcher(text)
        .replaceAll(
            code ->
                Matcher.quoteReplacement(
                    code.group(3) != null ? unit(code, 3) : unit(code, 1) + unit(code, 2)));
  }

  private static String unit(MatchResult code, int group) {
    return String.valueOf((char) Integer.parseInt(code.group(group), 16));
  }
}
