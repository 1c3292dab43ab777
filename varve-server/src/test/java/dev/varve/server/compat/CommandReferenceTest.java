package dev.varve.server.compat;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.command.Category;
import dev.varve.server.command.Command;
import dev.varve.server.command.server.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Generates `docs/reference/redis-commands.md`. Run it with `-Dvarve.rewrite=true` after changing
/// a command.
class CommandReferenceTest {
  private static final Path PAGE = Path.of("../docs/reference/redis-commands.md");
  private static final String INTRODUCTION =
      """
      <!-- Generated from the command table by CommandReferenceTest. -->
      # Command reference

      Commands behave as in Redis 7.2, with [these differences](redis-compatibility.md).
      """;

  @Test
  void reference_matches_the_command_table() throws IOException {
    Map<String, String> sections =
        Commands.all().commands().stream()
            .filter(command -> !command.name().endsWith("|help"))
            .collect(
                Collectors.groupingBy(
                    CommandReferenceTest::section,
                    TreeMap::new,
                    Collectors.mapping(CommandReferenceTest::row, Collectors.joining())));
    StringBuilder page = new StringBuilder(INTRODUCTION);
    sections.forEach(
        (title, rows) ->
            page.append(
                "\n## "
                    + title
                    + "\n\n| Command | Effect | ACL categories |\n|---|---|---|\n"
                    + rows));
    if (Boolean.getBoolean("varve.rewrite")) {
      Files.writeString(PAGE, page);
    }
    assertTrue(
        Files.readString(PAGE).contentEquals(page), "run this test with -Dvarve.rewrite=true");
  }

  private static String section(Command<?> command) {
    if (command.name().matches("(kv|sql|varve)\\b.*")) {
      return "Varve extensions";
    }
    return command.name().startsWith("sort")
        ? "Keys"
        : command.categories().stream()
            .map(CommandReferenceTest::title)
            .filter(Objects::nonNull)
            .findFirst()
            .orElse("Server");
  }

  private static String title(Category category) {
    return switch (category) {
      case KEYSPACE -> "Keys";
      case STRING -> "Strings";
      case BITMAP -> "Bitmaps";
      case HASH -> "Hashes";
      case LIST -> "Lists";
      case SET -> "Sets";
      case SORTEDSET -> "Sorted sets";
      case GEO -> "Geo";
      case HYPERLOGLOG -> "HyperLogLog";
      case STREAM -> "Streams";
      case JSON -> "JSON";
      case PUBSUB -> "Pub/sub";
      case CONNECTION -> "Connections";
      case TRANSACTION -> "Transactions";
      case SCRIPTING -> "Scripting";
      default -> null;
    };
  }

  private static String row(Command<?> command) {
    String usage =
        command.name().toUpperCase(Locale.ROOT).replace('|', ' ') + " " + command.syntax();
    String categories =
        command.categories().stream()
            .map(each -> each.name().toLowerCase(Locale.ROOT))
            .collect(Collectors.joining(" "));
    return "| `"
        + usage.strip().replace("|", "\\|")
        + "` | "
        + command.summary()
        + " | "
        + categories
        + " |\n";
  }
}
