package dev.varve.server.redis.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.server.command.Args;
import dev.varve.server.command.Command;
import dev.varve.server.command.Flag;
import dev.varve.server.reply.Reply;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;

/// The sessions that have sent `MONITOR`.
final class Monitors {
  /// A longer argument is cut, so that one large value does not disconnect the monitors.
  private static final int ARGUMENT_BYTES_MAX = 64 << 10;

  private final Set<ClientSession> sessions = new CopyOnWriteArraySet<>();

  static void addTo(CommandTable table) {
    table.add(
        "monitor",
        1,
        "admin noscript no_multi audit:1",
        "Shows the commands that this node runs.",
        (call, _) -> {
          call.service.monitors.sessions.add(call.session);
          return Reply.OK;
        });
  }

  boolean isEmpty() {
    return sessions.isEmpty();
  }

  boolean contains(ClientSession session) {
    return sessions.contains(session);
  }

  void remove(ClientSession session) {
    sessions.remove(session);
  }

  /// Shows a command once its batch has ended, even if the command fails.
  ///
  /// @param origin the client's address, or `lua`
  void show(Call call, String origin) {
    Command<?> command = call.entry.command();
    if (command.has(Flag.ADMIN) || call.retry) {
      return;
    }
    Instant now = Instant.now();
    StringBuilder line =
        new StringBuilder(
            String.format(
                Locale.ROOT,
                "%d.%06d [%d %s]",
                now.getEpochSecond(),
                now.getNano() / 1000,
                call.session.database,
                origin));
    Args args = SqlCommands.redacted(call);
    for (int i = 0; i < args.size(); i++) {
      quote(isSecret(call, i) ? "(redacted)".getBytes(ISO_8859_1) : args.get(i), line);
    }
    Reply reply = new Reply.Simple(line.toString());
    for (ClientSession session : sessions) {
      if (session == call.session) {
        call.shard().view().defer(line.length(), () -> showOwn(session, reply));
      } else {
        session.send(reply, Output.OnFailure.KEEP, call.replyShard());
      }
    }
  }

  /// A monitor sees its own command after the reply, unless that command ended the monitoring.
  private void showOwn(ClientSession session, Reply line) {
    if (sessions.contains(session)) {
      session.send(line, Output.OnFailure.KEEP, null);
    }
  }

  private static boolean isSecret(Call call, int index) {
    return call.args.is(0, "hello")
        ? index > 2 && (call.args.is(index - 1, "auth") || call.args.is(index - 2, "auth"))
        : index > 0 && call.args.is(0, "auth");
  }

  private static void quote(byte[] word, StringBuilder line) {
    line.append(" \"");
    for (int i = 0; i < Math.min(word.length, ARGUMENT_BYTES_MAX); i++) {
      char each = (char) (word[i] & 0xff);
      int special = "\\\"\n\r\t\007\b".indexOf(each);
      if (special >= 0) {
        line.append('\\').append("\\\"nrtab".charAt(special));
      } else if (each < ' ' || each > '~') {
        line.append("\\x").append(HexFormat.of().toHexDigits(word[i]));
      } else {
        line.append(each);
      }
    }
    if (word.length > ARGUMENT_BYTES_MAX) {
      line.append("... (").append(word.length - ARGUMENT_BYTES_MAX).append(" more bytes)");
    }
    line.append('"');
  }
}
