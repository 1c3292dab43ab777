package dev.varve.server.redis.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.server.command.Args;
import dev.varve.server.datatype.DatabaseKey;
import dev.varve.server.datatype.Databases;
import dev.varve.server.datatype.EventClass;
import dev.varve.server.datatype.KeyEvent;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;

/// Achieves the effect of a large command with small ones, each in a batch of its own.
final class Steps {
  private final Databases databases;
  private final int database;
  private final Function<Args, Reply> runner;
  private final Runnable submit;

  /// The elements per step. It is halved whenever a step is too large.
  private int size = 1024;

  Steps(Databases databases, int database, Function<Args, Reply> runner, Runnable submit) {
    this.databases = databases;
    this.database = database;
    this.runner = runner;
    this.submit = submit;
  }

  /// Returns false, having changed nothing, if the command cannot be divided.
  boolean apply(Args command) {
    String name = command.word(0);
    switch (name) {
      case "del", "unlink" -> inGroups(command, 1, 1);
      case "mset" -> inGroups(command, 1, 2);
      case "sadd", "srem", "hdel", "zrem", "lpush", "rpush", "lpushx", "rpushx", "xdel" ->
          inGroups(command, 2, 1);
      case "hset", "hmset" -> inGroups(command, 2, 2);
      case "zadd" -> {
        int first = 2;
        while (command.word(first).matches("nx|xx|gt|lt|ch|incr")) {
          first++;
        }
        inGroups(command, first, 2);
      }
      case "lpop", "rpop", "zpopmin", "zpopmax" -> {
        if (command.size() < 3) {
          return false;
        }
        long length = number(name.startsWith("z") ? "zcard" : "llen", command.get(1));
        pop(name, command.get(1), Math.min(command.integer(2), length));
      }
      case "ltrim" -> {
        long length = number("llen", command.get(1));
        long first = first(command, length);
        pop("lpop", command.get(1), first);
        pop("rpop", command.get(1), length - Math.max(first, end(command, length)));
      }
      case "zremrangebyrank" -> {
        long length = number("zcard", command.get(1));
        long first = first(command, length);
        removeRanks(command.get(1), first, end(command, length) - first);
      }
      case "zremrangebyscore" -> removeRange(command, "zcount", "zrangebyscore");
      case "zremrangebylex" -> removeRange(command, "zlexcount", "zrangebylex");
      case "xtrim" -> {
        return trimStream(command);
      }
      case "sunionstore", "sinterstore", "sdiffstore" -> combineSets(command);
      default -> {
        return false;
      }
    }
    return true;
  }

  /// Runs a command whose words are byte arrays, lists of them, or other objects as text.
  private Reply run(Object... words) {
    List<byte[]> args = new ArrayList<>();
    for (Object word : words) {
      for (Object each : word instanceof List<?> list ? list : List.of(word)) {
        args.add(each instanceof byte[] bytes ? bytes : each.toString().getBytes(ISO_8859_1));
      }
    }
    return runner.apply(new Args(args.toArray(byte[][]::new)));
  }

  private long number(Object... words) {
    return ((Reply.Int) run(words)).value();
  }

  private static List<Reply> items(Reply reply) {
    return ((Reply.Array) reply).items();
  }

  private static byte[] bytes(Reply reply) {
    Reply.Bulk bulk = (Reply.Bulk) reply;
    return Arrays.copyOfRange(bulk.bytes(), bulk.offset(), bulk.offset() + bulk.length());
  }

  /// Runs a step until it returns false. Only its last command may write.
  private void repeat(Supplier<Boolean> step) {
    for (boolean more = true; more; ) {
      try {
        more = step.get();
      } catch (TooLargeException e) {
        if (size == 1) {
          throw e;
        }
        size /= 2;
        continue;
      }
      submit.run();
    }
  }

  private interface Part {
    Reply run(int done, int count);
  }

  private void inParts(long total, Part part) {
    long[] done = {0};
    if (total > 0) {
      repeat(() -> {
        int count = (int) Math.min(size, total - done[0]);
        var _ = part.run((int) done[0], count);
        done[0] += count;
        return done[0] < total;
      });
    }
  }

  private void inGroups(Args command, int first, int width) {
    inParts(
        (command.size() - first) / width,
        (done, count) ->
            run(
                command.slice(0, first),
                command.slice(first + done * width, first + (done + count) * width)));
  }

  private void pop(String name, byte[] key, long total) {
    inParts(total, (_, count) -> run(name, key, count));
  }

  private static long first(Args command, long length) {
    long index = command.integer(2);
    return Math.clamp(index < 0 ? length + index : index, 0, length);
  }

  private static long end(Args command, long length) {
    long index = command.integer(3);
    return Math.clamp(index < 0 ? length + index : index, -1, length - 1) + 1;
  }

  private void removeRanks(byte[] key, long first, long total) {
    inParts(total, (_, count) -> run("zremrangebyrank", key, first, first + count - 1));
  }

  private void removeRange(Args command, String counter, String lister) {
    byte[] lowest = bytes(items(run(lister, command.from(1), "limit", 0, 1)).getFirst());
    removeRanks(
        command.get(1), number("zrank", command.get(1), lowest), number(counter, command.from(1)));
  }

  /// The source has made the threshold exact.
  private boolean trimStream(Args command) {
    for (int i = 2; i < command.size(); i++) {
      if (command.word(i).matches("~|delref|acked")) {
        return false;
      }
    }
    int at = command.is(2, "keepref") ? 3 : 2;
    String threshold = command.text(command.is(at + 1, "=") ? at + 2 : at + 1);
    byte[] key = command.get(1);
    String end = "(" + threshold + (threshold.contains("-") ? "" : "-0");
    repeat(() -> {
      long length = number("xlen", key);
      long count =
          command.is(at, "maxlen")
              ? Math.min(size, length - Long.parseLong(threshold))
              : items(run("xrange", key, "-", end, "count", size)).size();
      return count > 0 && number("xtrim", key, "maxlen", length - count) > 0;
    });
    return true;
  }

  /// The result grows under a temporary name, since the destination may be one of the operands.
  private void combineSets(Args command) {
    String name = command.word(0);
    String result = "varve:" + UUID.randomUUID();
    boolean union = name.equals("sunionstore");
    boolean stored =
        databases.quietly(() -> {
          for (byte[] set : union ? command.from(2) : command.slice(2, 3)) {
            addMembers(
                set, union ? List.of() : command.from(3), name.equals("sinterstore"), result);
          }
          return number("exists", result) > 0
              && run("rename", result, command.get(1)).equals(Reply.OK);
        });
    if (stored) {
      databases.announce(
          new KeyEvent(EventClass.SET, name, new DatabaseKey(database, command.get(1))));
    } else {
      var _ = run("del", command.get(1));
    }
  }

  /// Adds the members of a set that all `others` have, or else that none has.
  private void addMembers(byte[] set, List<byte[]> others, boolean shared, String result) {
    byte[][] cursor = {{'0'}};
    repeat(() -> {
      List<Reply> page = items(run("sscan", set, cursor[0], "count", size));
      List<byte[]> members = items(page.get(1)).stream().map(Steps::bytes).toList();
      for (byte[] other : others) {
        members = members.isEmpty() ? members : filter(members, other, shared);
      }
      if (!members.isEmpty()) {
        var _ = run("sadd", result, members);
      }
      cursor[0] = bytes(page.get(0));
      return !Arrays.equals(cursor[0], new byte[] {'0'});
    });
  }

  private List<byte[]> filter(List<byte[]> members, byte[] set, boolean contained) {
    List<Reply> found = items(run("smismember", set, members));
    List<byte[]> kept = new ArrayList<>();
    for (int i = 0; i < members.size(); i++) {
      if (found.get(i).equals(Reply.of(contained))) {
        kept.add(members.get(i));
      }
    }
    return kept;
  }
}
