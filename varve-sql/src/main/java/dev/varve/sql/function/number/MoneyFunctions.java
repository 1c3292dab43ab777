package dev.varve.sql.function.number;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.aggregate.Aggregates;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.MoneyType;
import dev.varve.sql.type.MoneyType.Money;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.function.LongBinaryOperator;

/// The arithmetic of `money`. Division by an integer truncates, and a fraction rounds.
final class MoneyFunctions {
  private MoneyFunctions() {}

  static void addTo(Builtins table) {
    table.add("+(money, money) money", a -> exact(Math::addExact, cents(a, 0), cents(a, 1)));
    table.add("-(money, money) money", a -> exact(Math::subtractExact, cents(a, 0), cents(a, 1)));
    table.add("*(money, bigint) money", a -> exact(Math::multiplyExact, cents(a, 0), a.integer(1)));
    table.add("*(bigint, money) money", a -> exact(Math::multiplyExact, cents(a, 1), a.integer(0)));
    table.add("*(money, double) money", a -> rounded(cents(a, 0) * a.number(1)));
    table.add("*(double, money) money", a -> rounded(cents(a, 1) * a.number(0)));
    table.add("/(money, bigint) money", MoneyFunctions::divide);
    table.add("/(money, double) money", a -> rounded(cents(a, 0) / divisor(a.number(1))));
    table.add("/(money, money) double", a -> cents(a, 0) / divisor((double) cents(a, 1)));
    table.add("cashlarger(money, money) money", a -> exact(Math::max, cents(a, 0), cents(a, 1)));
    table.add("cashsmaller(money, money) money", a -> exact(Math::min, cents(a, 0), cents(a, 1)));
    table.add(
        "sum(money) money",
        Aggregates.combining(
            (x, y) -> exact(Math::addExact, ((Money) x).cents(), ((Money) y).cents())));
  }

  private static long cents(Arguments a, int index) {
    return ((Money) a.get(index)).cents();
  }

  private static Money exact(LongBinaryOperator operator, long x, long y) {
    try {
      return new Money(operator.applyAsLong(x, y));
    } catch (ArithmeticException _) {
      throw Casts.outOfRange(MoneyType.MONEY);
    }
  }

  private static Money rounded(double cents) {
    if (!(cents >= -0x1p63 && cents < 0x1p63)) {
      throw Casts.outOfRange(MoneyType.MONEY);
    }
    return new Money((long) Math.rint(cents));
  }

  private static Money divide(Arguments a) {
    var _ = divisor(a.number(1));
    return exact(Math::divideExact, cents(a, 0), a.integer(1));
  }

  private static double divisor(double value) {
    if (value == 0) {
      throw new SqlException(SqlState.DIVISION_BY_ZERO, "division by zero");
    }
    return value;
  }
}
