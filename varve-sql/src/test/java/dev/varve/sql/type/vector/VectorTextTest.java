package dev.varve.sql.type.vector;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.type.Casts;
import dev.varve.sql.type.NumberText;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Arrays;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/// A vector's elements are read and written exactly as values of `real` are.
final class VectorTextTest {
  private final Random random = new Random(7);

  private static String outcome(Supplier<float[]> parser) {
    try {
      return Arrays.toString(parser.get());
    } catch (SqlException e) {
      return e.getMessage();
    }
  }

  /// Parses a `real`, except that a number too small for it is zero.
  private static double element(String number) {
    try {
      return NumberText.parseFloat(number, SqlType.REAL);
    } catch (SqlException e) {
      if (e.state() == SqlState.NUMERIC_VALUE_OUT_OF_RANGE && Float.parseFloat(number) == 0) {
        return 0;
      }
      throw e;
    }
  }

  private static void check(String inner) {
    String[] numbers = inner.isBlank() ? new String[0] : inner.split(",", -1);
    assertEquals(
        outcome(() -> Casts.vector(numbers.length, i -> element(numbers[i]))),
        outcome(() -> VectorText.parse("[" + inner + "]")),
        inner);
  }

  private float anyFloat() {
    float value = Float.intBitsToFloat(random.nextInt());
    return Float.isFinite(Math.nextUp(value)) && Float.isFinite(value) ? value : 1;
  }

  @Test
  void numbers_near_the_midpoint_of_two_floats_round_correctly() {
    for (int i = 0; i < 3000; i++) {
      float low = i % 2 == 0 ? anyFloat() : (float) random.nextGaussian();
      BigDecimal middle =
          new BigDecimal(low).add(new BigDecimal(Math.nextUp(low))).divide(BigDecimal.TWO);
      BigDecimal near = middle.round(new MathContext(1 + random.nextInt(24)));
      check(low + ", " + (double) low + "," + middle + "," + near + "," + near.toPlainString());
    }
  }

  @Test
  void arbitrary_text_has_the_results_and_errors_of_real() {
    String[] pieces = {
      "0",
      "1",
      "25",
      "999999999",
      "000000000",
      ".",
      "-",
      "+",
      "e",
      "E-",
      "e38",
      "e-45",
      ",",
      ",",
      " ",
      "\t",
      "]",
      "[",
      "_",
      "nan",
      "Infinity",
      "x",
      "\u0131",
      "\ud83d\ude00",
      "\u2003"
    };
    for (int i = 0; i < 10_000; i++) {
      StringBuilder text = new StringBuilder();
      for (int count = random.nextInt(7); count > 0; count--) {
        text.append(pieces[random.nextInt(i % 2 == 0 ? 14 : pieces.length)]);
      }
      check(text.toString());
    }
    check("1,".repeat(SqlType.DIMENSIONS_MAX) + "1");
  }

  @Test
  void text_is_read_back_unchanged() {
    float[] vector =
        Casts.vector(2000, i -> i % 2 == 0 ? anyFloat() : random.nextInt() >> random.nextInt(32));
    String text = VectorText.format(vector);
    assertArrayEquals(vector, VectorText.parse(text));
    String[] elements = text.substring(1, text.length() - 1).split(",", -1);
    for (int i = 0; i < vector.length; i++) {
      assertEquals(NumberText.ofFloat(vector[i], true, 1), elements[i]);
    }
  }
}
