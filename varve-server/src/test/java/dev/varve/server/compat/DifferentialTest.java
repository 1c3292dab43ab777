package dev.varve.server.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.command.Args;
import dev.varve.server.command.Command;
import dev.varve.server.command.Handler;
import dev.varve.server.redis.client.RespClient;
import dev.varve.server.redis.data.DataCommands;
import dev.varve.server.reply.Reply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Sends the same commands to Varve and to Redis 7.2. `-Dvarve.seeds=N` lengthens the run.
@Tag("acceptance")
class DifferentialTest {
  private static final int COMMANDS_PER_SEED = 500;
  private static final Pattern BLOCKING = Pattern.compile("b[lrz].*|xread.*");

  @AutoClose private static ScratchServer varve;
  @AutoClose private static ReferenceRedis redis;

  /// The first difference for each command name.
  private final Map<String, String> differences = new TreeMap<>();

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    varve = ScratchServer.start(directory);
    redis = ReferenceRedis.start(directory);
  }

  @ParameterizedTest
  @MethodSource("dev.varve.server.compat.CommandGenerator#sections")
  void random_commands_get_the_same_replies(String section) throws IOException {
    for (int seed = 0; seed < Integer.getInteger("varve.seeds", 10); seed++) {
      for (RespClient client : List.of(varve.client(), redis.client())) {
        client.call("hello", "" + (2 + seed % 2));
        client.call("flushall");
      }
      List<String[]> commands =
          Stream.generate(new CommandGenerator(section, seed)::next)
              // Varve accepts a start without an end, as Valkey does.
              .filter(words -> !(words[0].equals("bitcount") && words.length == 3))
              .limit(COMMANDS_PER_SEED)
              .toList();
      boolean same = true;
      for (int i = 0; same && i < commands.size(); i += 50) {
        same = compare(seed, commands.subList(i, i + 50));
        if (same && i == COMMANDS_PER_SEED / 2) {
          exchangeDumps("a");
        }
      }
    }
    assertTrue(differences.isEmpty(), () -> String.join("", differences.values()));
  }

  private boolean compare(int seed, List<String[]> commands) {
    List<String> expected = play(redis.client(), commands);
    List<String> actual = play(varve.client(), commands);
    int at = Arrays.mismatch(expected.toArray(), actual.toArray());
    if (at >= 0) {
      int from =
          Math.max(
              0,
              Arrays.mismatch(expected.get(at).toCharArray(), actual.get(at).toCharArray()) - 80);
      differences.putIfAbsent(
          commands.get(at)[0],
          "%nseed %d: %.160s%n  Redis: %.160s%n  Varve: %.160s"
              .formatted(
                  seed,
                  List.of(commands.get(at)),
                  expected.get(at).substring(from),
                  actual.get(at).substring(from)));
    }
    return at < 0;
  }

  /// Blocking commands run inside `MULTI`, where they return at once.
  static List<String> play(RespClient client, List<String[]> commands) {
    for (String[] command : commands) {
      (blocks(command)
              ? List.of(Args.of("multi"), Args.of(command), Args.of("exec"))
              : List.of(Args.of(command)))
          .forEach(client::send);
    }
    client.flush();
    return commands.stream()
        .map(command ->
            ReplyText.comparable(
                command,
                blocks(command)
                    ? Reply.array(client.read(), client.read(), client.read())
                    : client.read()))
        .toList();
  }

  private static boolean blocks(String[] command) {
    return BLOCKING.matcher(command[0]).matches();
  }

  /// Each server continues with the other's copy of the key.
  private static void exchangeDumps(String key) {
    Reply ours = varve.client().call("dump", key);
    if (ours instanceof Reply.Bulk) {
      restore(varve.client(), key, redis.client().call("dump", key));
      restore(redis.client(), key, ours);
    }
  }

  private static void restore(RespClient client, String key, Reply payload) {

    assertEquals(Reply.OK, client.call(CommandGenerator.restore(key, ReplyText.bytes(payload))));
  }

  @Test
  void arity_flags_key_positions_and_categories_match() {
    for (Command<Handler> command : DataCommands.all()) {
      List<String> expected = describe(redis.client(), command);
      if (!expected.isEmpty()) { // Redis 7.2 lacks the commands that Valkey added.
        assertEquals(expected, describe(varve.client(), command));
      }
    }
  }

  private static List<String> describe(RespClient client, Command<?> command) {
    Reply info = ReplyText.items(client.call("command", "info", command.name())).getFirst();
    return ReplyText.items(info).stream()
        .limit(7)
        .map(field -> ReplyText.sorted(field, 1))
        .toList();
  }
}
