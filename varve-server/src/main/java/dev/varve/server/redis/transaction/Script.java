package dev.varve.server.redis.transaction;

import dev.varve.server.command.Args;
import dev.varve.server.command.Command;
import dev.varve.server.command.Flag;
import dev.varve.server.datatype.DatabaseKey;
import dev.varve.server.reply.Packet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The data commands of one request or `EXEC`.
///
/// @param watches the stamps that keys must still have
/// @param requestId the name under which to remember the replies, or null
/// @param blocking whether a blocking command may wait, which it cannot in `MULTI`
public record Script(
    List<Line> lines,
    Map<DatabaseKey, Long> watches,
    byte @Nullable [] requestId,
    boolean resp3,
    boolean blocking) {
  /// A command that names at least one key.
  public record Line(Command<?> command, int database, Args args) {
    List<byte[]> keys() {
      return command.keys().find(args).stream().map(use -> args.get(use.index())).toList();
    }
  }

  List<byte[]> keys() {
    List<byte[]> keys = new ArrayList<>();
    lines.forEach(line -> keys.addAll(line.keys()));
    watches.keySet().forEach(key -> keys.add(key.key()));
    if (requestId != null) {
      keys.add(requestId);
    }
    return keys;
  }

  boolean writes() {
    return lines.stream().anyMatch(line -> line.command.has(Flag.WRITE));
  }

  /// Returns a checksum of the commands, to notice a request id that is used for others.
  long checksum() {
    Packet all = new Packet();
    lines.forEach(line -> all.code(line.database).list(line.args.from(0), all::bytes));
    CRC32C sum = new CRC32C();
    sum.update(all.toBytes(), 0, all.size());
    return sum.getValue();
  }
}
