package dev.varve.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.session.Database;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Generates the index in `docs/reference/functions.md`. Run it with `-Dvarve.rewrite=true` after
/// adding a SQL function. It is in this module because that has all the modules with functions.
final class FunctionIndexTest {
  private static final Path PAGE = Path.of("../docs/reference/functions.md");
  private static final String MARK = "<!-- FunctionIndexTest generates the rest. -->\n";

  /// Only the planner and sync call these.
  private static final Set<String> INTERNAL =
      Set.of(
          "first_local_time", "last_local_time", "is_in_sample", "XML_IS_DOCUMENT", "sync_receive");

  @Test
  void the_index_has_every_function() throws IOException {
    Map<String, String> groups = groups();
    Map<String, StringJoiner> sections = new TreeMap<>();
    try (Store store = Varve.inMemory();
        Database database = Database.on(store)) {
      for (String name : database.functions().names()) {
        if (Character.isLetter(name.charAt(0)) && !INTERNAL.contains(name)) {
          sections
              .computeIfAbsent(
                  title(groups.getOrDefault(name, name)), _ -> new StringJoiner("`, `", "`", "`\n"))
              .add(name);
        }
      }
    }
    String written = Files.readString(PAGE);
    StringBuilder page = new StringBuilder(written.substring(0, written.indexOf(MARK)) + MARK);
    sections.forEach((title, names) -> page.append("\n### " + title + "\n\n" + names));
    if (Boolean.getBoolean("varve.rewrite")) {
      Files.writeString(PAGE, page);
    }
    assertTrue(
        Files.readString(PAGE).contentEquals(page), "run this test with -Dvarve.rewrite=true");
  }

  /// Returns the first group of each function of `varve-sql`.
  private static Map<String, String> groups() throws IOException {
    Map<String, String> groups = new HashMap<>();
    try (InputStream in = FunctionRegistry.class.getResourceAsStream("groups.txt")) {
      for (String line : new String(in.readAllBytes(), UTF_8).lines().toList()) {
        List<String> words = List.of(line.split(" ", -1));
        words.stream().skip(1).forEach(name -> groups.putIfAbsent(name, words.getFirst()));
      }
    }
    return groups;
  }

  private static String title(String groupOrName) {
    return switch (groupOrName) {
      case "AGGREGATES", "ANALYTIC" -> "Aggregates and windows";
      case "ARRAY", "SERIES" -> "Arrays and series";
      case "CATALOG", "SCHEMA", "TYPE", "RELATION", "OBJECT", "TYPE_MODIFIER", "SIZE" -> "Catalog";
      case "TIME", "PIN" -> "Dates and times";
      case "HSTORE", "LTREE", "CRYPTO", "UNACCENT" -> "Extensions";
      case "JSON" -> "JSON";
      case "LARGE_OBJECT" -> "Large objects";
      case "NETWORK" -> "Network addresses";
      case "NUMBER", "MONEY" -> "Numbers";
      case "OPERATOR" -> "Operators by name";
      case "PRIVILEGE" -> "Privileges";
      case "RANGE" -> "Ranges";
      case "REDIS" -> "Redis data";
      case "REPLICATION", "sync_grant", "sync_publish" -> "Replication and sync";
      case "SEQUENCE" -> "Sequences";
      case "SESSION", "ACTIVITY", "MONITOR" -> "Sessions and monitoring";
      case "SHAPE", "GEOMETRY", "POSTGIS", "GEOGRAPHY", "FIGURE" -> "Spatial";
      case "TEXT", "XML" -> "Text and bytes";
      case "TEXT_SEARCH", "TS_VALUE", "TS_QUERYING", "TRIGRAM", "match", "rrf" -> "Text search";
      case "UUID" -> "UUIDs";
      case "VECTOR", "knn_search", "optimize_index" -> "Vectors";
      default -> "General";
    };
  }
}
