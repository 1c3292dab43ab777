package dev.varve.sql.session;

import static java.util.stream.Collectors.joining;

import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ManyParametersTest {
  private static String list(int count, IntFunction<String> item) {
    return IntStream.rangeClosed(1, count).mapToObj(item).collect(joining(", "));
  }

  @Test
  void execute_takes_more_arguments_than_a_query_has_columns() {
    Scripts.check(
        """
        PREPARE many (%s) AS SELECT $1, $1025, $5000, 7 IN (%s)
        EXECUTE many (%s) => 2,1026,5001,true
        """
            .formatted(
                list(5000, _ -> "int"), list(5000, n -> "$" + n), list(5000, n -> n + " + 1")));
  }
}
