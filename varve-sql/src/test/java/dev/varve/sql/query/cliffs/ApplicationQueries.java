package dev.varve.sql.query.cliffs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.script.Choices;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;

/// Generates queries in the shapes that ORMs and dashboards write.
///
/// A line of `shapes.txt` names a child table `c`, its parent `p`, another parent `q`, and the
/// parent `g` of `p`. `tables.txt` gives each table's views, parents and expressions. In both,
/// `{a|b}` is a choice, `~N` a number up to N that is often small, and backticks enclose a value
/// that may become a parameter.
final class ApplicationQueries {
  private static final Pattern PART = Pattern.compile("<([cpqg])(?:([.=])(\\w+))?>");
  private static final Pattern NUMBER = Pattern.compile("~(\\d+)");
  private static final Pattern VALUE = Pattern.compile("`([^`]*)`");

  /// @param shape its line in `shapes.txt`
  record Query(int shape, String text) {
    String withLiterals() {
      return text.replace("`", "");
    }

    String withParameters() {
      int[] count = {0};
      return VALUE.matcher(text).replaceAll(_ -> "\\$" + ++count[0]);
    }

    List<String> values() {
      return VALUE.matcher(text).results().map(each -> each.group(1)).toList();
    }
  }

  private record Parent(String key, String table) {}

  private final Map<String, Map<String, List<String>>> tables = new LinkedHashMap<>();
  private final List<String> shapes = read("shapes.txt").lines().toList();
  private final Random random;

  ApplicationQueries(long seed) {
    random = new Random(seed);
    for (String block : read("tables.txt").split("\n\n", -1)) {
      List<String> names = List.of(block.lines().findFirst().orElseThrow().split(" ", -1));
      Map<String, List<String>> parts = new HashMap<>(Map.of("names", names));
      block
          .lines()
          .skip(1)
          .map(line -> line.split(" ", 2))
          .forEach(line -> parts.put(line[0], List.of(line[1].split(";", -1))));
      tables.put(names.getFirst(), parts);
    }
  }

  static List<String> schema() {
    return read("schema.sql").lines().toList();
  }

  private static String read(String name) {
    try (InputStream in = requireNonNull(ApplicationQueries.class.getResourceAsStream(name))) {
      return new String(in.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Query next() {
    int shape = random.nextInt(shapes.size());
    String text = null;
    while (text == null) {
      text = fill(Choices.expand(shapes.get(shape), random));
    }
    return new Query(
        shape + 1,
        NUMBER
            .matcher(Choices.expand(text, random))
            .replaceAll(max -> number(Integer.parseInt(max.group(1)))));
  }

  private String number(int max) {
    return String.valueOf(
        random.nextInt(3) == 0
            ? (int) Math.pow(max, random.nextDouble())
            : 1 + random.nextInt(max));
  }

  /// Returns null if the chosen tables lack a parent that the shape needs.
  private String fill(String shape) {
    String child = pick(List.copyOf(tables.keySet()));
    Parent parent = parent(child);
    Parent above = parent == null ? null : parent(parent.table);
    Parent other = parent(child);
    if (parent == null
        || (above == null && shape.contains("<g"))
        || (parent.equals(other) && shape.contains("<q"))) {
      return null;
    }
    Map<String, Parent> roles =
        Map.of(
            "c",
            new Parent(parent.key, child),
            "p",
            parent,
            "q",
            other,
            "g",
            above == null ? parent : above);
    return PART.matcher(shape)
        .replaceAll(
            found -> {
              String alias = found.group(1);
              String name = found.group(3);
              return "=".equals(found.group(2))
                  ? alias + "." + roles.get(name).key + " = " + name + ".id"
                  : part(roles.get(alias), alias, name).replace("@.", alias + ".");
            });
  }

  private String part(Parent role, String alias, String name) {
    Map<String, List<String>> table = tables.get(role.table);
    return switch (name) {
      case null -> pick(table.get("names")) + " " + alias;
      case "key" -> "@." + role.key;
      case "page" ->
          "ORDER BY %s %2$s, @.id %2$s LIMIT `~50` {|||OFFSET `~100`}"
              .formatted(pick(table.get("order")), random.nextBoolean() ? "ASC" : "DESC");
      case "where" ->
          "{%1$s|%1$s|%1$s|%1$s|%1$s AND %2$s|%1$s AND %2$s|(%1$s OR %2$s)}"
              .formatted(pick(table.get(name)), pick(table.get(name)));
      default -> pick(table.get(name));
    };
  }

  private Parent parent(String table) {
    List<String> parents = tables.get(table).get("parents");
    String[] words = parents == null ? null : pick(parents).split(" ", 2);
    return words == null ? null : new Parent(words[0], words[1]);
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
