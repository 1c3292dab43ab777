package dev.varve.server.redis.session;

import dev.varve.server.command.Args;
import dev.varve.server.command.Command;
import dev.varve.server.command.Flag;
import dev.varve.server.command.Handler;
import dev.varve.server.config.Setting;
import dev.varve.server.datatype.DatabaseKey;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Lets other clients' commands commit in the middle of a long script, ordered before it.
///
/// That is possible while the script has only read, and for keys that it has neither read nor
/// declared. Its writes would share the open batch and the databases' counters with the others.
final class Overtaking {
  /// Nothing overtakes a script that has read more keys.
  private static final int KEYS_MAX = 16_384;

  private static final Set<String> WITHOUT_DATA = Set.of("time", "ping", "echo", "select");

  /// These use keys that their arguments do not name, or keys of another database.
  private static final Set<String> INDIRECT = Set.of("sort", "sort_ro", "move", "copy");

  private final RedisService service;

  /// Hashes of the keys that the script has declared or read. A collision only delays a command.
  private final Set<Integer> keys = new HashSet<>();

  private final long discards;

  private boolean possible;
  private List<byte[]> declared;

  Overtaking(Call script, List<byte[]> declared) {
    service = script.service;
    possible = service.routing == null && !script.inTransaction;
    discards = service.shard.view().discards();
    this.declared = declared;
  }

  /// Notes a command of the script, before it runs.
  void note(Call call) {
    if (possible && !WITHOUT_DATA.contains(call.entry.name())) {
      List<byte[]> read =
          call.entry.command().has(Flag.READONLY) && !INDIRECT.contains(call.entry.name())
              ? Routing.keys(call.entry, call.args)
              : List.of();
      possible = !read.isEmpty() && keys.size() + read.size() <= KEYS_MAX;
      if (possible) {
        add(read);
      }
    }
  }

  private void add(List<byte[]> used) {
    used.forEach(key -> keys.add(Arrays.hashCode(key)));
  }

  /// Returns whether a commit has failed during the script, which may have read its writes.
  boolean hasFailed() {
    return service.routing == null && service.shard.view().discards() != discards;
  }

  /// Runs and submits the waiting commands that may overtake, and returns whether there were any.
  boolean run() {
    if (!possible
        || service.shard.view().savepoint() != 0
        || service.shard.lastRejection() != null
        || service.config().number(Setting.MAXMEMORY) > 0
        || !service.monitors.isEmpty()) {
      return false;
    }
    add(declared);
    declared = List.of();
    boolean any = false;
    for (ClientSession session : service.sessions.values()) {
      if (session.loggedIn && session.multi == null) {
        any |= session.evaluateWhile(args -> admits(session, args));
      }
    }
    if (any) {
      service.shard.submit();
    }
    return any;
  }

  private boolean admits(ClientSession session, Args args) {
    CommandTable.Entry entry = service.commands.find(args);
    if (entry == null || !entry.isShort() || INDIRECT.contains(entry.name())) {
      return false;
    }
    Command<?> command = entry.command();
    if (!(command.handler() instanceof Handler)
        || !command.accepts(args.size())
        || command.has(Flag.BLOCKING)
        || !(command.has(Flag.WRITE) || (command.has(Flag.READONLY) && command.has(Flag.FAST)))) {
      return false;
    }
    List<byte[]> named = Routing.keys(entry, args);
    for (byte[] key : named) {
      // A client that the write would unblock could change any key.
      if (keys.contains(Arrays.hashCode(key))
          || service.blocking.isAwaited(new DatabaseKey(session.database, key))) {
        return false;
      }
    }
    return !named.isEmpty();
  }
}
