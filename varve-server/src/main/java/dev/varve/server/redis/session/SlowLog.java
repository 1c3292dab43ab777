package dev.varve.server.redis.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.server.command.Args;
import dev.varve.server.command.Flag;
import dev.varve.server.command.Texts;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import dev.varve.server.reply.Reply;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/// The most recent commands whose evaluation took long.
public final class SlowLog {
  private static final int ARGUMENTS_MAX = 32;
  private static final int ARGUMENT_BYTES_MAX = 128;

  /// Newest first.
  public final Deque<Reply> entries = new ArrayDeque<>();

  private long nextId;

  void offer(Call call, long nanos) {
    ServerConfig config = call.service.config();
    long threshold = config.number(Setting.SLOWLOG_LOG_SLOWER_THAN);
    if (nanos < threshold * 1000 || threshold < 0 || isSkipped(call)) {
      return;
    }
    entries.addFirst(
        Reply.array(
            Texts.items(
                nextId++,
                Instant.now().getEpochSecond(),
                nanos / 1000,
                abbreviate(SqlCommands.redacted(call)),
                Texts.address(call.session.remote),
                call.session.name)));
    while (entries.size() > config.number(Setting.SLOWLOG_MAX_LEN)) {
      entries.removeLast();
    }
  }

  /// `EXEC` is logged as its commands, unless they ran together across shards.
  private static boolean isSkipped(Call call) {
    return call.entry.command().has(Flag.SKIP_SLOWLOG)
        && !(call.route instanceof Route.Spread && call.entry.name().equals("exec"));
  }

  private static Reply abbreviate(Args args) {
    int shown = args.size() > ARGUMENTS_MAX ? ARGUMENTS_MAX - 1 : args.size();
    List<Reply> words = new ArrayList<>();
    for (byte[] word : args.slice(0, shown)) {
      int cut = word.length - ARGUMENT_BYTES_MAX;
      words.add(
          cut <= 0
              ? Reply.bulk(word)
              : Reply.bulk(
                  new String(word, 0, ARGUMENT_BYTES_MAX, ISO_8859_1)
                      + "... ("
                      + cut
                      + " more bytes)"));
    }
    if (shown < args.size()) {
      words.add(Reply.bulk("... (" + (args.size() - shown) + " more arguments)"));
    }
    return Reply.array(words);
  }
}
