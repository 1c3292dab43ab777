package dev.varve.sql.function.text;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.stream.Stream;

/// Two deprecated functions on the text of a list of integers. Release 0.1.1 had them in place of
/// `array_position` and subscripts.
final class ListTextFunctions {
  private ListTextFunctions() {}

  static void addTo(Builtins table) {
    table.add(
        "pg_array_position(text, bigint) integer",
        a -> {
          long index = elements(a).indexOf(Long.toString(a.integer(1)));
          return index < 0 ? null : index + 1;
        });
    table.add(
        "pg_array_element(text, bigint) integer",
        a -> {
          // An array in braces counts from 1, and an int2vector from 0.
          long index = a.integer(1) - (a.text(0).startsWith("{") ? 1 : 0);
          List<String> elements = elements(a);
          return index < 0 || index >= elements.size()
              ? null
              : Casts.convert(elements.get((int) index), SqlType.INTEGER);
        });
  }

  private static List<String> elements(Arguments a) {
    return Stream.of(a.text(0).split("[{}, ]", -1)).filter(each -> !each.isEmpty()).toList();
  }
}
