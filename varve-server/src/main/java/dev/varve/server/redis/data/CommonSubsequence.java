package dev.varve.server.redis.data;

import static dev.varve.server.reply.CommandException.error;
import static dev.varve.server.reply.CommandException.syntax;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.datatype.Allowance;
import dev.varve.server.datatype.Entry;
import dev.varve.server.datatype.StringValue;
import dev.varve.server.datatype.Type;
import dev.varve.server.reply.Reply;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The `LCS` command.
final class CommonSubsequence {
  private final byte[] first;
  private final byte[] second;

  /// The length of the longest common subsequence for each pair of prefix lengths.
  private final int[][] lengths;

  /// Adjacent bytes that both strings share, and where they start in each.
  private record Run(int first, int second, int length) {
    Reply reply(boolean withLength) {
      return withLength
          ? Reply.array(range(first), range(second), Reply.of(length))
          : Reply.array(range(first), range(second));
    }

    private Reply range(long start) {
      return Reply.array(Reply.of(start), Reply.of(start + length - 1));
    }
  }

  private CommonSubsequence(byte[] first, byte[] second, Allowance allowance) {
    this.first = first;
    this.second = second;
    allowance.charge(
        (first.length + 1L) * (second.length + 7L) * Integer.BYTES); // With row headers.
    lengths = new int[first.length + 1][second.length + 1];
    for (int i = 0; i < first.length; i++) {
      for (int j = 0; j < second.length; j++) {
        lengths[i + 1][j + 1] =
            first[i] == second[j]
                ? lengths[i][j] + 1
                : Math.max(lengths[i][j + 1], lengths[i + 1][j]);
      }
    }
  }

  static Reply run(Context context, Args args) {
    byte[] first = read(context.db().entry(args.get(1)));
    byte[] second = read(context.db().entry(args.get(2)));
    Set<String> options = new HashSet<>();
    long minLength = 0;
    for (int i = 3; i < args.size(); i++) {
      switch (args.word(i)) {
        case "idx", "len", "withmatchlen" -> options.add(args.word(i));
        case "minmatchlen" -> minLength = args.integer(++i);
        default -> throw syntax();
      }
    }
    if (options.contains("idx") && options.contains("len")) {
      throw error("If you want both the length and indexes, please just use IDX.");
    }
    return new CommonSubsequence(first, second, context.db().allowance()).reply(options, minLength);
  }

  private static byte[] read(Entry entry) {
    if (entry.exists() && entry.type() != Type.STRING) {
      throw error("The specified keys must contain string values");
    }
    return new StringValue(entry).bytes();
  }

  private Reply reply(Set<String> options, long minLength) {
    Reply length = Reply.of(lengths[first.length][second.length]);
    if (options.contains("len")) {
      return length;
    }
    List<Run> runs = runsFromEnd();
    if (options.contains("idx")) {
      runs.removeIf(run -> run.length < minLength);
      Reply matches = Replies.array(runs, run -> run.reply(options.contains("withmatchlen")));
      return new Reply.MapOf(List.of(Reply.bulk("matches"), matches, Reply.bulk("len"), length));
    }
    ByteArrayOutputStream common = new ByteArrayOutputStream();
    runs.reversed().forEach(run -> common.write(first, run.first, run.length));
    return Reply.bulk(common.toByteArray());
  }

  private List<Run> runsFromEnd() {
    List<Run> runs = new ArrayList<>();
    int i = first.length;
    int j = second.length;
    while (i > 0 && j > 0) {
      int end = i;
      while (i > 0 && j > 0 && first[i - 1] == second[j - 1]) {
        i--;
        j--;
      }
      if (i < end) {
        runs.add(new Run(i, j, end - i));
      } else if (lengths[i - 1][j] > lengths[i][j - 1]) {
        i--;
      } else {
        j--;
      }
    }
    return runs;
  }
}
