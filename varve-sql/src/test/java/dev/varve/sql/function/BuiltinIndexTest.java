package dev.varve.sql.function;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class BuiltinIndexTest {
  private static final Path INDEX = Path.of("src/main/resources/dev/varve/sql/function/groups.txt");

  @Test
  void the_index_has_the_names_of_each_group() throws IOException {
    StringBuilder index = new StringBuilder();
    for (FunctionGroup group : FunctionGroup.values()) {
      StringBuilder line = new StringBuilder(group.name());
      for (String name : new TreeSet<>(group.load().keySet())) {
        if (line.length() + name.length() >= 100) {
          index.append(line).append('\n');
          line = new StringBuilder(group.name());
        }
        line.append(' ').append(name);
      }
      index.append(line).append('\n');
    }
    if (Boolean.getBoolean("varve.rewrite")) {
      Files.writeString(INDEX, index);
    }
    assertEquals(
        index.toString().lines().toList(),
        Files.readAllLines(INDEX),
        "run this test with -Dvarve.rewrite=true");
  }
}
