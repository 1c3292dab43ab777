package dev.varve.server.compat;

import dev.varve.server.command.Args;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Generates commands from one section of `commands.txt`, and mutates one in five.
public final class CommandGenerator {
  private static final Pattern TOKEN = Pattern.compile("[()\\[\\]{}|]|[^()\\[\\]{}| ]+");
  private static final Pattern SYMBOL = Pattern.compile("(\\$[a-z]+)(.*)");
  private static final List<String> JUNK =
      List.of("", "junk", "-1", "0", "1.5", "nan", "99999999999999999999x", "count", "limit");

  private final Map<String, String> symbols = new HashMap<>();
  private final List<String> own = new ArrayList<>();
  private final List<String> shared = new ArrayList<>();
  private final Random random;

  public CommandGenerator(String section, long seed) throws IOException {
    random = new Random(seed);
    List<String> target = shared;
    for (String line : Programs.resource("commands.txt").lines().toList()) {
      if (line.startsWith("$")) {
        String[] parts = line.split(" = ", 2);
        symbols.put(parts[0], parts[1]);
      } else if (line.startsWith("== ")) {
        target = line.endsWith(section) ? own : line.endsWith("keys") ? shared : new ArrayList<>();
      } else if (!line.isEmpty() && !line.startsWith("#")) {
        target.add(line);
      }
    }
  }

  public static List<String> sections() {
    return List.of(
        "strings", "bitmaps", "hashes", "lists", "sets", "sorted", "hyperloglog", "geo", "streams");
  }

  public static Args restore(String key, byte[] payload) {
    byte[][] words = Args.of("restore", key, "0", "", "replace").from(0).toArray(byte[][]::new);
    words[3] = payload;
    return new Args(words);
  }

  public String[] next() {
    String template = pick(random.nextInt(20) == 0 ? shared : own);
    boolean fixed = template.startsWith("!");
    List<String> words = new ArrayList<>();
    expand(tokens(template.substring(fixed ? 1 : 0)), words);
    if (!fixed && words.size() > 1 && random.nextInt(5) == 0) {
      int at = random.nextInt(1, words.size());
      switch (random.nextInt(4)) {
        case 0 -> words.remove(at);
        case 1 -> words.add(at + 1, pick(JUNK));
        case 2 -> words.subList(at, words.size()).clear();
        default -> words.set(at, pick(JUNK));
      }
    }
    return words.toArray(String[]::new);
  }

  private static List<String> tokens(String text) {
    return TOKEN.matcher(text).results().map(match -> match.group()).toList();
  }

  private void expand(List<String> tokens, List<String> words) {
    for (int i = 0; i < tokens.size(); i++) {
      String token = tokens.get(i);
      if (!"([{".contains(token)) {
        expandWord(token, words);
        continue;
      }
      List<List<String>> choices = new ArrayList<>();
      for (int depth = 1, start = i + 1; depth > 0; ) {
        String inner = tokens.get(++i);
        depth += "([{".contains(inner) ? 1 : ")]}".contains(inner) ? -1 : 0;
        if (depth == 0 || (depth == 1 && inner.equals("|"))) {
          choices.add(tokens.subList(start, i));
          start = i + 1;
        }
      }
      int times =
          switch (token) {
            case "[" -> random.nextInt(5) / 3;
            case "{" -> 1 + random.nextInt(random.nextInt(10) == 0 ? 200 : 3);
            default -> 1;
          };
      IntStream.range(0, times).forEach(_ -> expand(pick(choices), words));
    }
  }

  private void expandWord(String token, List<String> words) {
    Matcher symbol = SYMBOL.matcher(token);
    if (symbols.containsKey(token)) {
      expand(tokens(symbols.get(token)), words);
    } else if (symbol.matches()) {
      words.add(builtIn(symbol.group(1)) + symbol.group(2));
    } else {
      words.add(token.replace('<', '(').replace('^', '[').replace('~', ']').replace('!', '^'));
    }
  }

  private String builtIn(String name) {
    return switch (name) {
      case "$small" -> "" + random.nextInt(26);
      case "$number" -> "" + random.nextInt(1000);
      case "$degrees" -> "" + random.nextInt(-4_000_000, 4_000_000) / 1e5;
      case "$word" -> "w" + random.nextInt(500);
      case "$long" -> "long".repeat(pick(List.of(20, 40, 40, 700))) + random.nextInt(10);
      default -> throw new IllegalArgumentException(name);
    };
  }

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}
