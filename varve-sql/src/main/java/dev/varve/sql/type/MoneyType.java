package dev.varve.sql.type;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// `money`, with values of the class [Money] and the text of the locale `C`.
public final class MoneyType extends LongType {
  /// The type.
  public static final SqlType MONEY = new MoneyType().type();

  private static final int TEXT_LENGTH_MAX = 200;
  private static final Pattern TEXT =
      Pattern.compile("\\s*+\\$?\\s*+([-+(]?)\\s*+\\$?\\s*+([\\d,]*+(?:\\.\\d*+)?)([-+)$\\s]*+)");

  /// An amount of a currency.
  public record Money(long cents) implements Datum {
    @Override
    public SqlType type() {
      return MONEY;
    }

    @Override
    public String toString() {
      BigDecimal amount = BigDecimal.valueOf(cents, 2);
      return String.format(Locale.ROOT, "%s$%,.2f", cents < 0 ? "-" : "", amount.abs());
    }
  }

  private MoneyType() {
    super(new Identity("money", 790, 791, 8));
  }

  private static Money rounded(BigDecimal amount) {
    try {
      return new Money(amount.setScale(2, RoundingMode.HALF_UP).unscaledValue().longValueExact());
    } catch (ArithmeticException _) {
      throw Casts.outOfRange(MONEY);
    }
  }

  @Override
  public long toLong(Object value, SqlType type) {
    return ((Money) value).cents();
  }

  @Override
  public Object fromLong(long value, SqlType type) {
    return new Money(value);
  }

  /// A minus sign on either side, or parentheses, make the amount negative.
  @Override
  public Object parse(String text, TypeContext context) {
    Matcher parts = TEXT.matcher(text);
    expect(text.length() <= TEXT_LENGTH_MAX && parts.matches());
    BigDecimal amount = new BigDecimal("0" + parts.group(2).replace(",", ""));
    boolean negative = parts.group(1).matches("[-(]") || parts.group(3).contains("-");
    return rounded(negative ? amount.negate() : amount);
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    return ByteBuffer.allocate(8).putLong(toLong(value, type)).array();
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    return new Money(in.getLong());
  }

  @Override
  public @Nullable Conversion from(SqlType source) {
    return source.isInteger() || source.kind() == SqlType.Kind.DECIMAL
        ? Conversion.explicit((value, _) -> rounded(Casts.decimal((Number) value)))
        : null;
  }

  @Override
  public @Nullable Conversion to(SqlType target) {
    return target.kind() == SqlType.Kind.DECIMAL
        ? Conversion.explicit((value, _) -> BigDecimal.valueOf(((Money) value).cents(), 2))
        : null;
  }
}
