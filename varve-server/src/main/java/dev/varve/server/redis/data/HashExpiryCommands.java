package dev.varve.server.redis.data;

import static dev.varve.server.redis.data.Family.READS;
import static dev.varve.server.redis.data.Family.UPDATES;
import static dev.varve.server.redis.data.Family.WRITES;
import static dev.varve.server.reply.CommandException.error;
import static dev.varve.server.reply.CommandException.syntax;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.datatype.Members;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Hash commands that take a `FIELDS` clause, most of which set or read the expiry of fields.
final class HashExpiryCommands {
  private static final String FIELDS = " FIELDS count field [field ...]";
  private static final String BAD_COUNT =
      "numfields should be greater than 0 and match the provided number of fields";
  private static final Reply MISSING = Reply.of(-2);
  private static final Reply PERSISTENT = Reply.of(-1);
  private static final Reply DELETED = Reply.of(2);

  private HashExpiryCommands() {}

  static void register(Family table) {
    register(table, "hexpire", "httl", Expiry.EX, "time to live in seconds");
    register(table, "hpexpire", "hpttl", Expiry.PX, "time to live in milliseconds");
    register(table, "hexpireat", "hexpiretime", Expiry.EXAT, "expiry time in Unix seconds");
    register(table, "hpexpireat", "hpexpiretime", Expiry.PXAT, "expiry time in Unix milliseconds");
    table.add(
        "hpersist key" + FIELDS,
        -5,
        "write fast",
        WRITES,
        "Removes the expiry of fields.",
        HashExpiryCommands::persist);
    table.add(
        "hgetex key " + WriteOptions.EXPIRY + "PERSIST]" + FIELDS,
        -5,
        "write fast",
        UPDATES,
        "Returns values and changes their expiry.",
        HashExpiryCommands::getAndExpire);
    table.add(
        "hsetex key [NX|XX] [FNX|FXX] "
            + WriteOptions.EXPIRY
            + "KEEPTTL] FIELDS count field value [field value ...]",
        -6,
        "write denyoom fast",
        WRITES,
        "Stores fields with an expiry.",
        HashExpiryCommands::set);
    table.add(
        "hgetdel key" + FIELDS,
        -5,
        "write removes fast",
        UPDATES,
        "Returns values and removes their fields.",
        HashExpiryCommands::getAndRemove);
  }

  private static void register(
      Family table, String setter, String getter, Expiry form, String what) {
    table.add(
        setter + " key time [NX|XX|GT|LT]" + FIELDS,
        -6,
        "write fast",
        WRITES,
        "Sets each field's " + what + ".",
        (c, a) -> expire(c, a, form));
    table.add(
        getter + " key" + FIELDS,
        -5,
        "readonly fast",
        READS,
        "Returns each field's " + what + ".",
        (c, a) -> read(c, a, form));
  }

  /// Returns the position of the keyword `FIELDS`, from `start` on.
  private static int findClause(Args args, int start) {
    for (int at = start; at + 1 < args.size(); at++) {
      if (args.is(at, "fields")) {
        return at;
      }
    }
    throw error(BAD_COUNT);
  }

  /// Returns the arguments of the clause at `at`, which has `width` for each field.
  private static List<byte[]> fields(Args args, int at, int width, String badCount) {
    long count = args.integer(at + 1);
    int rest = args.size() - at - 2;
    if (count < 1 || rest % width != 0 || count != rest / width) {
      throw error(badCount);
    }
    if (!args.is(at, "fields")) {
      throw syntax();
    }
    return args.from(at + 2);
  }

  private static Reply expire(Context context, Args args, Expiry form) {
    int clause = findClause(args, 3);
    List<byte[]> fields = fields(args, clause, 1, BAD_COUNT);
    Set<String> conditions = ExpiryCommands.conditions(args, clause);
    long time = form.parse(args, 2, 0, context.db().now());
    Members hash = HashCommands.open(context, args);
    Reply done = time <= context.db().now() ? DELETED : Reply.ONE;
    List<Reply> replies =
        Replies.each(
            fields,
            field -> {
              if (!hash.contains(field)) {
                return MISSING;
              }
              if (!ExpiryCommands.allows(conditions, hash.expiresAt(field), time)) {
                return Reply.ZERO;
              }
              hash.expireAt(field, time);
              return done;
            });
    if (replies.contains(done)) {
      hash.save(expiryEvent(context, time));
    }
    return Reply.array(replies);
  }

  private static String expiryEvent(Context context, long time) {
    return time <= context.db().now() ? "hexpired" : "hexpire";
  }

  private static Reply read(Context context, Args args, Expiry form) {
    List<byte[]> fields = fields(args, 2, 1, "syntax error");
    Members hash = HashCommands.open(context, args);
    return Replies.array(
        fields,
        field -> {
          if (!hash.contains(field)) {
            return MISSING;
          }
          long time = hash.expiresAt(field);
          return time == 0 ? PERSISTENT : Reply.of(form.express(time, context.db().now()));
        });
  }

  private static Reply persist(Context context, Args args) {
    List<byte[]> fields = fields(args, 2, 1, BAD_COUNT);
    Members hash = HashCommands.open(context, args);
    List<Reply> replies =
        Replies.each(
            fields,
            field ->
                !hash.contains(field) ? MISSING : hash.persist(field) ? Reply.ONE : PERSISTENT);
    if (replies.contains(Reply.ONE)) {
      hash.save("hpersist");
    }
    return Reply.array(replies);
  }

  private static Reply getAndExpire(Context context, Args args) {
    int clause = findClause(args, 2);
    WriteOptions options = new WriteOptions(args, 2, clause, WriteOptions.GETEX);
    List<byte[]> fields = fields(args, clause, 1, BAD_COUNT);
    long time = options.time(0, context.db().now());
    Members hash = HashCommands.open(context, args);
    List<Reply> values = new ArrayList<>();
    boolean changed = false;
    for (byte[] field : fields) {
      byte[] value = hash.get(field);
      values.add(Replies.charged(context, value));
      if (value != null && options.hasTime()) {
        hash.expireAt(field, time);
        changed = true;
      } else if (value != null && options.persists()) {
        changed |= hash.persist(field);
      }
    }
    if (changed) {
      hash.save(options.persists() ? "hpersist" : expiryEvent(context, time));
    }
    return Reply.array(values);
  }

  private static Reply set(Context context, Args args) {
    int clause = findClause(args, 2);
    WriteOptions options = new WriteOptions(args, 2, clause, WriteOptions.HSETEX);
    List<byte[]> pairs = fields(args, clause, 2, BAD_COUNT);
    long time = options.time(0, context.db().now());
    Members hash = HashCommands.open(context, args);
    if (!options.allowsKey(hash.size() > 0)) {
      return Reply.ZERO;
    }
    for (int i = 0; options.testsFields() && i < pairs.size(); i += 2) {
      if (!options.allowsField(hash.contains(pairs.get(i)))) {
        return Reply.ZERO;
      }
    }
    boolean lasts = options.hasTime() && time > context.db().now();
    for (int i = 0; i < pairs.size(); i += 2) {
      hash.update(pairs.get(i), pairs.get(i + 1));
      if (lasts) {
        hash.expireAt(pairs.get(i), time);
      } else if (!options.keepsTime()) {
        hash.persist(pairs.get(i));
      }
    }
    hash.save("hset");
    if (options.hasTime()) {
      hash.announce("hexpire");
    }
    if (options.hasTime() && !lasts) {
      for (int i = 0; i < pairs.size(); i += 2) {
        hash.expireAt(pairs.get(i), time);
      }
      hash.save("hexpired");
    }
    return Reply.ONE;
  }

  private static Reply getAndRemove(Context context, Args args) {
    List<byte[]> fields = fields(args, 2, 1, BAD_COUNT);
    Members hash = HashCommands.open(context, args);
    long before = hash.size();
    Reply values =
        Replies.array(
            fields,
            field -> {
              Reply value = Replies.charged(context, hash.get(field));
              hash.remove(field);
              return value;
            });
    if (hash.size() < before) {
      hash.save("hdel");
    }
    return values;
  }
}
