package dev.varve.server.compat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.server.TestServer;
import dev.varve.server.command.InlineWords;
import dev.varve.server.compat.RedisScript.Marker;
import dev.varve.server.compat.RedisScript.Step;
import dev.varve.server.compat.ScriptConnection.Value;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/// Plays a [RedisScript] on a server, to check its replies or to record them.
final class ScriptPlayer {
  private static final int REPLY_LENGTH_MAX = 600;
  private static final Pattern RANGE = Pattern.compile("\\{(\\d+)\\.\\.(\\d+) ([^}]+)}");
  private static final Pattern COPIES = Pattern.compile("\\{([^{}*]+)\\*(\\d+)}");
  private static final Pattern REPEAT = Pattern.compile("repeat (\\d+) (.+)");
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{([a-z]+)}");
  private static final Pattern STRING = Pattern.compile("\"(?:\\\\.|[^\"\\\\])*+\"");
  private static final Pattern PAIR = Pattern.compile(STRING + "[,:] " + STRING);
  private static final Pattern HOLE = Pattern.compile("<<(?:([a-z]+)=)?(.+?)>>");

  private final RedisScript script;
  private final Target target;
  private final Map<String, ScriptConnection> connections = new LinkedHashMap<>();
  private final Map<String, String> clientIds = new HashMap<>();
  private final Map<String, String> variables = new HashMap<>();

  /// By connection, the `SELECT` and `HELLO` commands that it repeats after a restart.
  private final Map<String, List<String>> handshakes = new HashMap<>();

  private final List<String> mismatches = new ArrayList<>();
  private ScriptConnection control;

  private interface Action {
    void run(Step step) throws IOException;
  }

  /// The server on which a script plays.
  interface Target {
    int port();

    /// Returns whether a step's reply may differ from the script's. The step still runs.
    default boolean excludes(Step step) {
      return false;
    }

    /// Returns whether the elements of a step's reply may come in another order than the script's.
    default boolean reorders(Step step) {
      return false;
    }

    /// Runs after each step, and returns whether it has restarted the server.
    ///
    /// @param clients to be closed before a restart, which would otherwise wait for them
    default boolean after(Step step, List<Step> section, Closeable clients) throws IOException {
      return false;
    }
  }

  private ScriptPlayer(RedisScript script, Target target) {
    this.script = script;
    this.target = target;
  }

  /// Fails with all replies that are not the ones that the script expects of Varve.
  static void check(RedisScript script, int port) throws IOException {
    check(script, () -> port);
  }

  static void check(RedisScript script, Target target) throws IOException {
    ScriptPlayer player = new ScriptPlayer(script, target);
    player.play(step -> player.compare(step, step.replyOfVarve()));
  }

  /// Returns the script's lines with the server's replies. Fails if a varying reply does not match.
  static List<String> record(RedisScript script, int port) throws IOException {
    ScriptPlayer player = new ScriptPlayer(script, () -> port);
    List<String> lines = new ArrayList<>(script.lines());
    player.play(step -> {
      if (step.marker().isRecorded()) {
        lines.set(step.line(), step.withReply(abbreviate(player.execute(step))));
      } else if (step.marker() != Marker.VARVE) {
        player.compare(step, step.reply());
      }
    });
    return lines;
  }

  private void play(Action action) throws IOException {
    control = new ScriptConnection(target.port());
    try {
      for (List<Step> section : script.sections()) {
        for (Step step : section) {
          try {
            action.run(step);
            if (target.after(step, section, this::disconnect)) {
              control = new ScriptConnection(target.port());
            }
          } catch (IOException | RuntimeException | AssertionError e) {
            mismatches.add(script.place(step) + "\n  failed: " + e);
            throw new AssertionError(String.join("\n", mismatches), e);
          }
        }
        endSection(section.getLast());
      }
    } finally {
      disconnect();
    }
    if (!mismatches.isEmpty()) {
      throw new AssertionError("\n" + String.join("\n", mismatches));
    }
  }

  private void disconnect() throws IOException {
    control.close();
    for (ScriptConnection connection : connections.values()) {
      connection.close();
    }
    connections.clear();
  }

  private void endSection(Step last) throws IOException {
    for (Map.Entry<String, ScriptConnection> entry : connections.entrySet()) {
      try (ScriptConnection connection = entry.getValue()) {
        Value reply = connection.isClosed() ? null : connection.call("QUIT");
        if (reply != null && !(reply + " " + connection.read()).equals("+OK (closed)")) {
          mismatches.add(script.place(last) + "\n  unread on " + entry.getKey() + ": " + reply);
        }
      }
    }
    connections.clear();
    handshakes.clear();
    TestServer.await(() -> ask("INFO", "clients").contains("connected_clients:1\r"));
    assertEquals("OK", ask("FLUSHALL"));
  }

  private String ask(String... words) {
    try {
      return control.call(words).text();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void compare(Step step, String expected) throws IOException {
    String actual = execute(step);
    boolean exact = step.marker().isRecorded() && step.difference() == null;
    if (step.marker().hasReply()
        && !target.excludes(step)
        && !(target.reorders(step) && elements(step, actual).equals(elements(step, expected)))
        && !abbreviate(actual).equals(expected)
        && (exact || expected == null || !matches(expected, actual))) {
      mismatches.add(
          "%s\n  expected: %s\n    actual: %s"
              .formatted(
                  script.place(step),
                  Objects.requireNonNullElse(expected, "(not recorded)"),
                  abbreviate(actual)));
    }
  }

  /// Returns the strings of a flat reply, or its pairs for `HGETALL`, sorted and after its
  /// brackets.
  private static List<String> elements(Step step, String reply) {
    Matcher strings = (step.name().equals("hgetall") ? PAIR : STRING).matcher(reply);
    return Stream.concat(
            Stream.of(strings.replaceAll("")),
            strings.reset().results().map(MatchResult::group).sorted())
        .toList();
  }

  /// Matches text in which `<<regex>>` stands for a varying part. `<<name=regex>>` also keeps it.
  private boolean matches(String expected, String actual) {
    StringBuilder regex = new StringBuilder();
    int end = 0;
    for (MatchResult hole : HOLE.matcher(expected).results().toList()) {
      regex.append(Pattern.quote(expected.substring(end, hole.start())));
      regex.append(hole.group(1) == null ? "(?:" : "(?<" + hole.group(1) + ">");
      regex.append(hole.group(2)).append(')');
      end = hole.end();
    }
    Matcher match = Pattern.compile(regex + Pattern.quote(expected.substring(end))).matcher(actual);
    if (!match.matches()) {
      return false;
    }
    match.namedGroups().keySet().forEach(name -> variables.put(name, match.group(name)));
    return true;
  }

  private static String abbreviate(String reply) {
    if (reply.length() <= REPLY_LENGTH_MAX) {
      return reply;
    }
    CRC32 checksum = new CRC32();
    checksum.update(reply.getBytes(UTF_8));
    return "%s ... (%d characters, CRC-32 %08x)"
        .formatted(reply.substring(0, 60), reply.length(), checksum.getValue());
  }

  private String execute(Step step) throws IOException {
    ScriptConnection connection = connection(step.connection());
    if (step.name().matches("select|hello")) {
      handshakes.computeIfAbsent(step.connection(), _ -> new ArrayList<>()).add(step.command());
    }
    Matcher repeat = REPEAT.matcher(step.command());
    if (repeat.matches()) {
      return repeat(connection, Integer.parseInt(repeat.group(1)), repeat.group(2)).toString();
    }
    if (!step.command().equals("...")) {
      connection.send(words(step.command()));
    }
    return switch (step.marker()) {
      case SILENT -> "";
      case BLOCKS -> {
        String id = clientIds.get(step.connection());
        TestServer.await(() -> ask("CLIENT", "LIST", "ID", id).matches("(?s).* flags=\\w*b.*"));
        yield "";
      }
      case UNORDERED -> sorted(connection.read(), 1).toString();
      case PAIRS -> sorted(connection.read(), 2).toString();
      case SCAN -> scan(connection, words(step.command())).toString();
      case NONE, VARIES, VARVE -> connection.read().toString();
    };
  }

  private ScriptConnection connection(String name) throws IOException {
    if (!connections.containsKey(name)) {
      connections.put(name, new ScriptConnection(target.port()));
      clientIds.put(name, connections.get(name).call("CLIENT", "ID").text());
      for (String command : handshakes.getOrDefault(name, List.of())) {
        connections.get(name).send(words(command));
        var _ = connections.get(name).read();
      }
    }
    return connections.get(name);
  }

  private Value repeat(ScriptConnection connection, int count, String command) throws IOException {
    connection.sendAll(
        IntStream.rangeClosed(1, count)
            .mapToObj(i -> words(command.replace("#", Integer.toString(i))))
            .toList());
    List<Value> replies = new ArrayList<>();
    while (replies.size() < count) {
      replies.add(connection.read());
    }
    return Value.array(replies);
  }

  /// Follows the cursor to its end. A scan may return an element twice.
  private static Value scan(ScriptConnection connection, List<byte[]> words) throws IOException {
    String name = new String(words.getFirst(), ISO_8859_1);
    int width = name.matches("(?i)[hz]scan") ? 2 : 1;
    Set<List<Value>> found = new LinkedHashSet<>();
    while (true) {
      Value page = connection.read();
      if (page.items().size() != 2) {
        return page;
      }
      page.items().getLast().groups(width).forEach(found::add);
      String cursor = page.items().getFirst().text();
      if (cursor.equals("0")) {
        return sorted(Value.array(found.stream().flatMap(List::stream).toList()), width);
      }
      words.set(name.equalsIgnoreCase("scan") ? 1 : 2, cursor.getBytes(ISO_8859_1));
      connection.send(words);
    }
  }

  private static Value sorted(Value reply, int width) {
    Stream<List<Value>> groups = reply.groups(reply.type() == '%' ? 2 : width);
    return new Value(
        reply.type(),
        reply.text(),
        groups.sorted(Comparator.comparing(List::toString)).flatMap(List::stream).toList());
  }

  private List<byte[]> words(String command) {
    String text = replace(command, COPIES, m -> m.group(1).repeat(Integer.parseInt(m.group(2))));
    text =
        replace(
            text,
            RANGE,
            m ->
                IntStream.rangeClosed(Integer.parseInt(m.group(1)), Integer.parseInt(m.group(2)))
                    .mapToObj(i -> m.group(3).replace("#", Integer.toString(i)))
                    .collect(Collectors.joining(" ")));
    text =
        replace(
            text,
            VARIABLE,
            m -> Objects.requireNonNull(variables.get(m.group(1)), m.group() + " has no value"));
    return InlineWords.split(text.getBytes(UTF_8));
  }

  private static String replace(String text, Pattern pattern, Function<MatchResult, String> by) {
    return pattern.matcher(text).replaceAll(match -> Matcher.quoteReplacement(by.apply(match)));
  }
}
