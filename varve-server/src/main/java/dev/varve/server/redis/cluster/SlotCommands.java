package dev.varve.server.redis.cluster;

import static java.util.Objects.requireNonNull;

import dev.varve.server.command.Args;
import dev.varve.server.datatype.Databases;
import dev.varve.server.datatype.Slots;
import dev.varve.server.redis.partition.Partition;
import dev.varve.server.redis.session.Call;
import dev.varve.server.redis.session.CommandTable;
import dev.varve.server.redis.session.Partitions;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// The subcommands of `CLUSTER` that read the keys of one slot on this node.
final class SlotCommands {
  private SlotCommands() {}

  static void addTo(CommandTable table) {
    table.add(
        "cluster|countkeysinslot slot",
        3,
        "no_multi",
        "Counts the keys of a slot that this node serves.",
        (call, args) -> {
          int database = call.selected();
          int slot = slot(call, args.integer(2), "Invalid slot");
          return read(
              call, slot, Reply.ZERO, databases -> Reply.of(databases.countInSlot(database, slot)));
        });
    table.add(
        "cluster|getkeysinslot slot count",
        4,
        "no_multi",
        "Returns keys of a slot that this node serves.",
        SlotCommands::keys);
  }

  private static int slot(Call call, long slot, String invalid) {
    var _ = ClusterCommands.cluster(call);
    if (slot < 0 || slot >= Slots.COUNT) {
      throw CommandException.error(invalid);
    }
    return (int) slot;
  }

  private static Reply keys(Call call, Args args) {
    int database = call.selected();
    long count = args.integer(3);
    int slot = slot(call, count < 0 ? -1 : args.integer(2), "Invalid slot or number of keys");
    return read(
        call,
        slot,
        Reply.EMPTY,
        databases -> {
          List<byte[]> keys = new ArrayList<>();
          databases.visitSlot(
              database,
              slot,
              key -> {
                databases.get(database).allowance().charge(key.length);
                return keys.size() < count && keys.add(key);
              });
          return Reply.bulks(keys);
        });
  }

  /// With one shard every node is a replica of all slots. With several, a node is the master of the
  /// slots that it leads, and has no others.
  private static Reply read(Call call, int slot, Reply absent, Function<Databases, Reply> reader) {
    Partitions partitions = requireNonNull(call.service.partitions);
    Partition partition =
        partitions.isSharded()
            ? partitions.led().stream().filter(each -> each.serves(slot)).findFirst().orElse(null)
            : partitions.first;
    if (partition == null) {
      return absent;
    }
    return call.await(
        partition
            .shard()
            .call(() -> {
              partition.databases().begin(System.currentTimeMillis());
              return reader.apply(partition.databases());
            }),
        reply -> reply);
  }
}
