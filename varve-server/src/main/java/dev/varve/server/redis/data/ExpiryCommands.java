package dev.varve.server.redis.data;

import static dev.varve.server.redis.data.Family.READS;
import static dev.varve.server.redis.data.Family.WRITES;
import static dev.varve.server.reply.CommandException.error;

import dev.varve.server.command.Args;
import dev.varve.server.datatype.Database;
import dev.varve.server.datatype.Entry;
import dev.varve.server.datatype.EventClass;
import dev.varve.server.reply.Reply;
import java.util.HashSet;
import java.util.Set;

/// Commands that set and read expiry times.
final class ExpiryCommands {
  private static final Set<String> CONDITIONS = Set.of("nx", "xx", "gt", "lt");

  private ExpiryCommands() {}

  static void register(Family table) {
    register(table, "expire", "ttl", Expiry.EX, "time to live in seconds");
    register(table, "pexpire", "pttl", Expiry.PX, "time to live in milliseconds");
    register(table, "expireat", "expiretime", Expiry.EXAT, "expiry time in Unix seconds");
    register(table, "pexpireat", "pexpiretime", Expiry.PXAT, "expiry time in Unix milliseconds");
    table.add(
        "persist key",
        2,
        "write fast",
        WRITES,
        "Removes a key's expiry.",
        (c, a) -> Reply.of(persist(c.db().entry(a.get(1)))));
  }

  private static void register(
      Family table, String setter, String getter, Expiry form, String what) {
    table.add(
        setter + " key time [NX|XX|GT|LT]",
        -3,
        "write fast",
        WRITES,
        "Sets a key's " + what + ".",
        (c, a) -> expire(c.db(), a, form));
    table.add(
        getter + " key",
        2,
        "readonly fast inspects",
        READS,
        "Returns a key's " + what + ".",
        (c, a) -> read(c.db(), a, form));
  }

  private static Reply expire(Database db, Args args, Expiry form) {
    Set<String> conditions = conditions(args, args.size());
    long time = form.parse(args, 2, Long.MIN_VALUE, db.now());
    Entry entry = db.entry(args.get(1));
    if (!entry.exists() || !allows(conditions, entry.expiresAt(), time)) {
      return Reply.ZERO;
    }
    expireAt(entry, time);
    return Reply.ONE;
  }

  static void expireAt(Entry entry, long time) {
    entry.expireAt(time);
    if (entry.exists()) {
      entry.announce(EventClass.GENERIC, "expire");
    } else {
      entry.announce(EventClass.EXPIRED, "expired");
    }
  }

  static boolean persist(Entry entry) {
    boolean changed = entry.persist();
    if (changed) {
      entry.announce(EventClass.GENERIC, "persist");
    }
    return changed;
  }

  /// Returns whether `time` may replace `old`, which is 0 for no expiry.
  static boolean allows(Set<String> conditions, long old, long time) {
    return !conditions.contains(old == 0 ? "xx" : "nx")
        && !(conditions.contains("gt") && (old == 0 || time <= old))
        && !(conditions.contains("lt") && old != 0 && time >= old);
  }

  /// Parses the conditions that follow the time, up to position `end`.
  static Set<String> conditions(Args args, int end) {
    Set<String> conditions = new HashSet<>();
    for (int i = 3; i < end; i++) {
      if (!CONDITIONS.contains(args.word(i))) {
        throw error("Unsupported option " + args.text(i));
      }
      conditions.add(args.word(i));
    }
    if (conditions.contains("nx") && conditions.size() > 1) {
      throw error("NX and XX, GT or LT options at the same time are not compatible");
    }
    if (conditions.contains("gt") && conditions.contains("lt")) {
      throw error("GT and LT options at the same time are not compatible");
    }
    return conditions;
  }

  private static Reply read(Database db, Args args, Expiry form) {
    Entry entry = db.entry(args.get(1));
    if (entry.expiresAt() == 0) {
      return Reply.of(entry.exists() ? -1 : -2);
    }
    return Reply.of(form.express(entry.expiresAt(), db.now()));
  }
}
