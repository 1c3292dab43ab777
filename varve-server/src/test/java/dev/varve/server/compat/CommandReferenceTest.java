package dev.varve.server.compat;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.command.Category;
import dev.varve.server.command.Command;
import dev.varve.server.redis.admin.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Generates `docs/reference/redis-commands.md`. Run it with `-Dvarve.rewrite=true` after changing
/// a command.
class CommandReferenceTest {
  private static final Path PAGE = Path.of("../docs/reference/redis-commands.md");
  private static final String INTRODUCTION =
      """
      <!-- Generated from the command table by CommandReferenceTest. -->
      # Redis commands

      These commands behave as in [Redis](https://redis.io/commands/), apart from some \
      [differences](redis-compatibility.md). `COMMAND DOCS name` returns the syntax and a summary \
      of any command, and `COMMAND INFO name` its ACL categories.
      """;
  private static final String OWN =
      "(kv|sql|varve|site)\\b.*|cluster\\|(?!count|forget|getkeys|info|keyslot|links|my|nodes|replicas|shards|slaves|slots).*";

  @Test
  void reference_matches_the_command_table() throws IOException {
    Map<String, Map<String, List<String>>> sections = new TreeMap<>();
    StringBuilder own = new StringBuilder("\n## Varve's own commands\n\n");
    for (Command<?> command : Commands.all().commands()) {
      List<String> words = List.of(command.name().toUpperCase(Locale.ROOT).split("\\|", -1));
      if (words.contains("HELP")) {
        continue;
      }
      if (command.name().matches(OWN)) {
        String usage = String.join(" ", words) + " " + command.syntax();
        own.append("- `" + usage.strip() + "`: " + command.summary() + "\n");
      } else {
        sections
            .computeIfAbsent(section(command), _ -> new TreeMap<>())
            .computeIfAbsent(words.getFirst(), _ -> new ArrayList<>())
            .addAll(words.subList(1, words.size()));
      }
    }
    StringBuilder page = new StringBuilder(INTRODUCTION);
    sections.forEach((title, names) -> page.append("\n## " + title + "\n\n" + list(names) + "\n"));
    page.append(own);
    if (Boolean.getBoolean("varve.rewrite")) {
      Files.writeString(PAGE, page);
    }
    assertTrue(
        Files.readString(PAGE).contentEquals(page), "run this test with -Dvarve.rewrite=true");
  }

  private static String section(Command<?> command) {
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

  private static String list(Map<String, List<String>> subcommands) {
    StringJoiner list = new StringJoiner(", ");
    subcommands.forEach((name, subs) ->
        list.add("`" + name + (subs.isEmpty() ? "`" : "` (`" + String.join("`, `", subs) + "`)")));
    return list.toString();
  }
}
