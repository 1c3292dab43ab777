package dev.varve.sql.function.number;

import dev.varve.sql.function.number.NumberTemplate.Code;
import dev.varve.sql.function.number.NumberTemplate.Part;
import dev.varve.sql.type.Decimals;
import dev.varve.sql.type.NumberText;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Locale;

/// `to_char` for numbers. The number is rounded and written plainly, and its characters are then
/// dealt out to the template's slots: the digits and the point.
final class NumberFormatter {
  private final NumberTemplate template;
  private final StringBuilder out = new StringBuilder();
  private final boolean fill;
  private final boolean negative;
  private final String digits;

  /// The number of slots before the first digit.
  private final int padding;

  /// With `FM`, the index in [#digits] after which a `9` prints nothing; otherwise -1.
  private final int lastNeeded;

  private final int lastSlot;
  private boolean signPending;
  private boolean afterDigit;
  private int slot;
  private int next;

  private NumberFormatter(NumberTemplate template, String text, boolean negative, int fraction) {
    this.template = template;
    this.negative = negative;
    fill = template.has(Code.FILL);
    int whole = template.whole + template.shift;
    int length = text.contains(".") ? text.indexOf('.') : text.length();
    digits = length > whole ? "#".repeat(whole) + "." + "#".repeat(fraction) : text;
    padding = Math.max(0, whole - length);
    signPending =
        !template.has(Code.MINUS)
            && !template.has(Code.SIGN)
            && (negative || !fill || template.has(Code.ANCHORED_SIGN) || template.has(Code.PLUS));
    lastNeeded = fill && template.has(Code.POINT) ? lastNeeded() : -1;
    lastSlot =
        whole
            + fraction
            - (signPending || padding > 0 ? 1 : 2)
            + (template.has(Code.POINT) ? 1 : 0);
  }

  private int lastNeeded() {
    if (!digits.contains(".")) {
      return -1;
    }
    int last = digits.length() - 1;
    while (digits.charAt(last) == '0' && last > template.zerosEnd - padding) {
      last--;
    }
    return last;
  }

  static String format(BigDecimal value, NumberTemplate template) {
    if (template.has(Code.ROMAN) || template.has(Code.EXPONENT)) {
      return whole(value, template, RoundingMode.HALF_UP);
    }
    BigDecimal rounded =
        Decimals.isFinite(value)
            ? value.movePointRight(template.shift).setScale(template.fraction, RoundingMode.HALF_UP)
            : value;
    return new NumberFormatter(
            template, Decimals.toText(rounded.abs()), rounded.signum() < 0, template.fraction)
        .deal();
  }

  /// Formats a float, of which only `certainDigits` are shown.
  static String format(double value, int certainDigits, NumberTemplate template) {
    if (!Double.isFinite(value)) {
      String word = Double.toString(Math.abs(value));
      return template.has(Code.ROMAN) || template.has(Code.EXPONENT)
          ? format(Decimals.of(value), template)
          : new NumberFormatter(
                  template,
                  word,
                  value < 0,
                  Math.clamp(certainDigits - word.length(), 0, template.fraction))
              .deal();
    }
    if (template.has(Code.ROMAN) || template.has(Code.EXPONENT)) {
      return whole(new BigDecimal(value), template, RoundingMode.HALF_EVEN);
    }
    BigDecimal size = new BigDecimal(Math.abs(value)).movePointRight(template.shift);
    int length = size.setScale(0, RoundingMode.HALF_EVEN).precision();
    int fraction = Math.clamp(certainDigits - length, 0, template.fraction);
    String text = size.setScale(fraction, RoundingMode.HALF_EVEN).toPlainString();
    return new NumberFormatter(template, text, Math.copySign(1, value) < 0, fraction).deal();
  }

  /// Formats with `RN` or `EEEE`, which write the number in one piece.
  private static String whole(BigDecimal value, NumberTemplate template, RoundingMode mode) {
    if (template.has(Code.EXPONENT)) {
      return scientific(value, template, mode);
    }
    double number = Decimals.round(value, 0, mode).doubleValue();
    String roman =
        number >= 1 && number < 4000 ? NumberTemplate.roman((int) number) : "#".repeat(15);
    StringBuilder text = new StringBuilder();
    for (Part part : template.parts) {
      if (part.code() == Code.ROMAN) {
        text.repeat(' ', template.has(Code.FILL) ? 0 : 15 - roman.length());
        text.append(part.isLowerCase() ? roman.toLowerCase(Locale.ROOT) : roman);
      } else if (part.code() == Code.LITERAL) {
        text.append(part.text());
      }
    }
    return text.toString();
  }

  private static String scientific(BigDecimal value, NumberTemplate template, RoundingMode mode) {
    if (!Decimals.isFinite(value)) {
      return " " + "#".repeat(template.whole) + "." + "#".repeat(template.fraction + 4);
    }
    BigDecimal rounded = value.round(new MathContext(template.fraction + 1, mode));
    int exponent = value.signum() == 0 ? 0 : rounded.precision() - rounded.scale() - 1;
    return (value.signum() < 0 ? "" : " ")
        + rounded.scaleByPowerOfTen(-exponent).setScale(template.fraction, mode).toPlainString()
        + NumberText.exponentText(exponent);
  }

  private String deal() {
    String blank = fill ? "" : " ";
    for (Part part : template.parts) {
      switch (part.code()) {
        case NINE, ZERO, POINT -> {
          if (!fillSlot(part.code())) {
            return out.toString();
          }
        }
        case COMMA -> out.append(afterDigit ? "," : blank);
        case CURRENCY -> out.append(' ');
        case MINUS -> out.append(negative ? "-" : blank);
        case PLUS -> out.append(negative ? blank : "+");
        case SIGN -> out.append(sign());
        case ORDINAL -> {
          if (!negative && !digits.startsWith("#") && !template.has(Code.POINT)) {
            out.append(NumberTemplate.ordinal(digits, part.isLowerCase()));
          }
        }
        case LITERAL -> out.append(part.text());
        default -> {}
      }
    }
    return out.toString();
  }

  /// Returns false if the number has no character left for the slot, which ends the result.
  private boolean fillSlot(Code code) {
    boolean zeroFilled = template.firstZero >= 0 && template.firstZero <= slot;
    // The zero of `0.5` is left out, unless nothing else would be printed.
    boolean bareZero =
        template.firstZero < 0 && next == 0 && digits.startsWith("0") && template.fraction > 0;
    boolean noFraction = lastNeeded >= 0 && digits.charAt(lastNeeded) == '.';
    if (signPending && (slot >= padding || zeroFilled) && (!bareZero || noFraction)) {
      leadingSign();
    }
    afterDigit = false;
    if (slot < padding) {
      afterDigit = zeroFilled;
      out.append(zeroFilled ? "0" : fill ? "" : " ");
    } else if (lastNeeded >= 0 && next > lastNeeded && code != Code.ZERO) {
      next = Math.min(next + 1, digits.length());
    } else if (next == digits.length()) {
      return false;
    } else if (bareZero) {
      out.append(!fill ? " " : noFraction ? "0" : "");
      next++;
    } else {
      afterDigit = digits.charAt(next) != '.';
      out.append(digits.charAt(next++));
    }
    if (slot++ == lastSlot && lastNeeded != next) {
      trailingSign();
    }
    return true;
  }

  private void leadingSign() {
    if (template.has(Code.ANCHORED_SIGN)) {
      signPending = !template.signLeads(true);
      out.append(signPending ? "" : sign());
    } else {
      signPending = false;
      out.append(negative ? (template.has(Code.BRACKETS) ? "<" : "-") : fill ? "" : " ");
    }
  }

  private void trailingSign() {
    if (template.has(Code.BRACKETS) && !signPending) {
      out.append(negative ? ">" : fill ? "" : " ");
    } else if (template.has(Code.ANCHORED_SIGN) && !template.signLeads(true)) {
      out.append(sign());
    }
  }

  private String sign() {
    return negative ? "-" : "+";
  }
}
