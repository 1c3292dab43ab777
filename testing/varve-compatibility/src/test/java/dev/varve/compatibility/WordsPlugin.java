package dev.varve.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.FunctionPlugin;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.storage.IndexKind;
import dev.varve.sql.type.SqlType;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;

/// An application's function and index kind, on which the fixtures' schema depends.
public final class WordsPlugin implements FunctionPlugin, IndexKind {
  @Override
  public String name() {
    return "words";
  }

  @Override
  public void addFunctions(BiConsumer<String, ScalarFunction> functions) {
    ScalarFunction.Body hasWord = a -> List.of(a.text(0).split(" ", -1)).contains(a.text(1));
    functions.accept(
        "has_word",
        ScalarFunction.of(SqlType.BOOLEAN, List.of(SqlType.TEXT, SqlType.TEXT), hasWord));
  }

  @Override
  public void validate(Table table, Index index) {}

  @Override
  public Collection<byte[]> terms(Index index, Object[] values) {
    return values[0] instanceof String text
        ? Arrays.stream(text.split(" ", -1)).distinct().map(word -> word.getBytes(UTF_8)).toList()
        : List.of();
  }

  @Override
  public boolean supports(String function) {
    return function.equals("has_word");
  }

  @Override
  public List<KeyRange> search(Index index, String function, Object[] constants) {
    return List.of(KeyRange.prefix(((String) constants[0]).getBytes(UTF_8)));
  }
}
