package dev.varve.server.redis.session;

import dev.varve.server.auth.Denial;
import dev.varve.server.command.Fields;
import dev.varve.server.command.Numbers;
import dev.varve.server.command.Texts;
import dev.varve.server.reply.Reply;
import java.util.LinkedHashMap;

/// The recent denials and failed logins that `ACL LOG` reports. Repeats share one entry.
public final class DenialLog {
  private static final int ENTRIES_MAX = 128;
  private static final int OBJECT_BYTES_MAX = 256;

  private record Subject(String reason, String context, String object, String user) {}

  private record Occurrences(long id, long count, long first, long last, String client) {}

  private final LinkedHashMap<Subject, Occurrences> entries = new LinkedHashMap<>();
  private long nextId;

  public void denied(Call call, Denial denial) {
    call.service.stats().deniedCommands.increment();
    // Keys and channels stay out of the audit file: their names often hold tokens.
    call.session.audit("denied", call.entry.name(), denial.noun());
    add(call.session, denial.noun(), denial.object(), call.session.user);
  }

  void add(ClientSession session, String reason, String object, String user) {
    Subject subject =
        new Subject(
            reason,
            session.service.scripting.running != null
                ? "lua"
                : session.multi == null ? "toplevel" : "multi",
            Texts.truncate(object, OBJECT_BYTES_MAX),
            user);
    long now = System.currentTimeMillis();
    Occurrences old = entries.get(subject);
    String client = ClientCommands.describe(session).strip();
    entries.putFirst(
        subject,
        old == null
            ? new Occurrences(nextId++, 1, now, now, client)
            : new Occurrences(old.id, old.count + 1, old.first, now, client));
    if (entries.size() > ENTRIES_MAX) {
      entries.pollLastEntry();
    }
  }

  public void clear() {
    entries.clear();
  }

  public Reply newest(long count) {
    return Reply.array(
        entries.entrySet().stream()
            .limit(count)
            .map(entry -> describe(entry.getKey(), entry.getValue()))
            .toList());
  }

  private static Reply describe(Subject subject, Occurrences seen) {
    return new Fields()
        .put("count", seen.count)
        .put("reason", subject.reason)
        .put("context", subject.context)
        .put("object", subject.object)
        .put("username", subject.user)
        .put("age-seconds", Numbers.reply((System.currentTimeMillis() - seen.last) / 1000.0))
        .put("client-info", seen.client)
        .put("entry-id", seen.id)
        .put("timestamp-created", seen.first)
        .put("timestamp-last-updated", seen.last)
        .toMap();
  }
}
