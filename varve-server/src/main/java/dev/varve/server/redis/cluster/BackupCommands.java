package dev.varve.server.redis.cluster;

import dev.varve.kv.BackupRetention;
import dev.varve.server.cluster.ShardBackups;
import dev.varve.server.command.Args;
import dev.varve.server.command.Texts;
import dev.varve.server.redis.session.Call;
import dev.varve.server.redis.session.CommandTable;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import java.util.function.Function;

/// The subcommands of `CLUSTER` for [ShardBackups].
final class BackupCommands {
  private static final String ADMIN = "admin no_multi";

  private BackupCommands() {}

  static void addTo(CommandTable table) {
    table.add(
        "cluster|backup name [FULL]",
        -3,
        ADMIN + " audit:4",
        "Has each shard's node add to a backup at one instant, and returns a JSON report.",
        (call, args) -> {
          boolean full = endsWith(args, "full");
          return inTurn(call, backups -> Texts.json(backups.backup(args.text(2), full)));
        });
    table.add(
        "cluster|backups name [CHECK|LOG]",
        -3,
        ADMIN,
        "Lists the backups of the shards as JSON. CHECK verifies them; LOG lists their archives.",
        BackupCommands::list);
    table.add(
        "cluster|prune name last [age]",
        -4,
        ADMIN + " audit:5",
        "Removes the backups that are neither among the last nor newer than an age such as 30d.",
        BackupCommands::prune);
    table.add(
        "cluster|recover shard ACCEPT-DATA-LOSS [name [backup]]",
        -4,
        ADMIN + " audit:6",
        "Replaces a lost data shard by its best surviving replica, or from a backup.",
        BackupCommands::recover);
  }

  private static boolean endsWith(Args args, String flag) {
    if (args.size() > 4 || (args.size() == 4 && !args.is(3, flag))) {
      throw CommandException.syntax();
    }
    return args.size() == 4;
  }

  /// Runs `work` after any other backup, check, prune or recovery.
  private static Reply inTurn(Call call, Function<ShardBackups, Reply> work) {
    ShardBackups backups = ClusterCommands.cluster(call).backups();
    return call.offload(call.service.server.maintenance(), () -> work.apply(backups));
  }

  private static Reply list(Call call, Args args) {
    boolean log = args.size() == 4 && args.is(3, "log");
    if (!log && endsWith(args, "check")) {
      return inTurn(call, backups -> Texts.json(backups.check(args.text(2))));
    }
    ShardBackups backups = ClusterCommands.cluster(call).backups();
    return call.offload(
        call.service.readWorkers,
        () -> Texts.json(log ? backups.archives(args.text(2)) : backups.list(args.text(2))));
  }

  private static Reply prune(Call call, Args args) {
    if (args.size() > 5) {
      throw CommandException.syntax();
    }
    BackupRetention last = BackupRetention.ofLast((int) args.between(3, 1, Integer.MAX_VALUE));
    BackupRetention retention = args.size() == 5 ? last.withNewerThan(args.text(4)) : last;
    return inTurn(call, backups -> Texts.json(backups.prune(args.text(2), retention)));
  }

  private static Reply recover(Call call, Args args) {
    if (args.size() > 6 || !args.is(3, "accept-data-loss")) {
      throw CommandException.syntax();
    }
    int shard = (int) args.between(2, 1, Integer.MAX_VALUE);
    String name = args.size() > 4 ? args.text(4) : null;
    long number = args.size() > 5 ? args.between(5, 1, Long.MAX_VALUE) : 0;
    return inTurn(call, backups -> Texts.bulks(backups.recover(shard, name, number).stream()));
  }
}
