package dev.varve.search;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Runs the SQL in the manual's search page.
class ManualExamplesTest {
  @Test
  void examples_use_the_indexes_and_return_the_expected_rows() throws IOException {
    Matcher block =
        Pattern.compile("(?s)```sql\n(.*?);\n```")
            .matcher(Files.readString(Path.of("../docs/search/search.md")));
    List<List<Long>> results = new ArrayList<>();
    Iterator<String> plans =
        List.of(
                "using seen_note, seen_ts ranked by seen_emb",
                "ranked by seen_note",
                "ranked by seen_emb")
            .iterator();
    try (Sql sql = new Sql()) {
      while (block.find()) {
        List<String> statements = List.of(block.group(1).split(";"));
        statements.forEach(sql::run);
        results.add(sql.ids(statements.getLast()));
        sql.plans(plans.next(), statements.getLast());
      }
    }
    assertEquals(List.of(List.of(1L, 2L), List.of(2L, 1L), List.of(1L, 3L, 2L)), results);
  }
}
