package dev.varve.cli.workbook;

import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// The number formats of a workbook's cell styles. Conditional formats have no part in them.
final class Styles {
  private static final int FORMAT_CHARS_MAX = 1024;
  private static final Pattern INTEGER = Pattern.compile("-?[1-9]\\d{0,39}");

  private record Format(CellText meaning, String code) {}

  private static final Format GENERAL = new Format(CellText.NUMBER, "");

  private final List<Format> formats = new ArrayList<>();
  private final boolean from1904;

  /// Creates the styles of a workbook without a styles part.
  Styles(boolean from1904) {
    this.from1904 = from1904;
  }

  /// Adds the styles of a styles part.
  void read(XmlPart xml) throws IOException {
    Map<Integer, Format> byId = new HashMap<>();
    List<Integer> ids = new ArrayList<>();
    while (xml.nextChild(1)) {
      if (xml.name().equals("numFmts")) {
        while (xml.nextChild(2, "numFmt")) {
          String code = xml.attribute("formatCode");
          if (code.length() > FORMAT_CHARS_MAX) {
            throw xml.invalid("a number format has more than " + FORMAT_CHARS_MAX + " characters");
          }
          byId.put(xml.index(xml.attribute("numFmtId"), 0), new Format(CellText.of(code), code));
        }
      } else if (xml.name().equals("cellXfs")) {
        while (xml.nextChild(2, "xf")) {
          ids.add(xml.index(xml.attribute("numFmtId"), 0));
        }
      }
    }
    xml.finish();
    for (int id : ids) {
      formats.add(byId.computeIfAbsent(id, _ -> new Format(CellText.builtIn(id), "")));
    }
  }

  /// Returns whether the workbook defines a style. Cells have style 0 unless they name another.
  boolean has(int style) {
    return style == 0 || style < formats.size();
  }

  /// Returns the text of a finite number in a style. An integer keeps digits that a float lacks.
  String text(String number, int style) {
    Format format = style < formats.size() ? formats.get(style) : GENERAL;
    BigDecimal value =
        INTEGER.matcher(number).matches()
            ? new BigDecimal(number)
            : BigDecimal.valueOf(Double.parseDouble(number));
    return format.meaning.text(value, format.code, from1904);
  }
}
