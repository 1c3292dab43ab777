package dev.varve.server.redis.admin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.server.command.Args;
import dev.varve.server.command.Keys;
import dev.varve.server.command.Listing;
import dev.varve.server.redis.dump.RdbWriter;
import dev.varve.server.redis.script.StoredLibraries;
import dev.varve.server.redis.session.Call;
import dev.varve.server.redis.session.CommandTable;
import dev.varve.server.redis.session.RedisService;
import dev.varve.server.redis.session.ReplyStream;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;

/// Sends a snapshot as an RDB file, as `valkey-cli --rdb` asks for it: `REPLCONF`, then `SYNC`.
final class Export implements Listing.Source {
  private static final int MARK_BYTES = 20;

  private final RdbWriter writer;

  /// Ends the file, whose length is not known in advance.
  private final String mark;

  private boolean begun;
  private boolean ended;

  private Export(RdbWriter writer) {
    this.writer = writer;
    byte[] random = new byte[MARK_BYTES];
    ThreadLocalRandom.current().nextBytes(random);
    mark = HexFormat.of().formatHex(random);
  }

  static void addTo(CommandTable table) {
    table.add(
        "replconf [option value ...]",
        -1,
        "admin noscript no_multi",
        "Sets options for SYNC.",
        Export::configure);
    table.addStored(
        "sync",
        1,
        "admin noscript no_multi audit:1",
        Keys.NONE,
        "Sends a snapshot as an RDB file, then closes the connection.",
        (call, _) -> start(call));
  }

  private static Reply configure(Call call, Args args) {
    if (args.size() % 2 == 0) {
      throw CommandException.syntax();
    }
    for (int i = 1; i < args.size(); i += 2) {
      if (args.is(i, "capa")) {
        call.session.takesMarkedFile |= args.is(i + 1, "eof");
      } else if (args.is(i, "rdb-filter-only") && args.is(i + 1, "functions")) {
        call.session.wantsFunctionsOnly = true;
      } else if (!args.is(i, "rdb-only")) {
        throw CommandException.error(
            "Unrecognized REPLCONF option: "
                + args.word(i)
                + "; Varve exports snapshots, but has no Redis replicas");
      }
    }
    return Reply.OK;
  }

  private static Reply start(Call call) {
    RedisService service = call.service;
    if (!call.session.takesMarkedFile || !call.mayStream) {
      throw CommandException.error(
          "SYNC needs REPLCONF capa eof; use valkey-cli --rdb or redis-cli --rdb");
    } else if (service.partitions != null
        && (service.partitions.isSharded() || !service.partitions.first.ownsEverything())) {
      throw CommandException.error(
          "a sharded cluster has no single snapshot; restore a backup and export that");
    }
    boolean withKeys = !call.session.wantsFunctionsOnly;
    ReplyStream.open(
        call,
        (view, databases) ->
            new Listing(
                Listing.Shape.BYTES,
                Long.MAX_VALUE,
                new Export(
                    new RdbWriter(databases, new StoredLibraries(view).all().values(), withKeys))));
    call.session.quitting = true;
    return Reply.OK;
  }

  @Override
  public void drainTo(Predicate<Reply> sink) {
    if (ended) {
      return;
    }
    byte[] page = writer.nextPage();
    ended = writer.isDone();
    // Empty lines before the header keep the connection alive.
    String before = begun ? "" : page.length == 0 ? "\n" : "$EOF:" + mark + "\r\n";
    begun |= page.length > 0;
    var _ =
        sink.test(
            new Reply.Sequence(List.of(raw(before), new Reply.Raw(page), raw(ended ? mark : ""))));
  }

  private static Reply raw(String text) {
    return new Reply.Raw(text.getBytes(ISO_8859_1));
  }
}
