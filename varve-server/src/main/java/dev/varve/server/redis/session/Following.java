package dev.varve.server.redis.session;

import dev.varve.kv.LimitException;
import dev.varve.kv.UsageException;
import dev.varve.server.command.Args;
import dev.varve.server.command.Fields;
import dev.varve.server.command.Flag;
import dev.varve.server.command.Keys;
import dev.varve.server.command.Numbers;
import dev.varve.server.command.Texts;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.datatype.Databases;
import dev.varve.server.redis.dump.RdbReader;
import dev.varve.server.redis.migration.Bookmarks;
import dev.varve.server.redis.migration.Bookmarks.Position;
import dev.varve.server.redis.migration.SourceLink;
import dev.varve.server.redis.migration.TooLargeException;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// `REPLICAOF`: while the server follows another, only that one changes the Redis data.
public final class Following implements SourceLink.Destination {
  private static final String READ_ONLY = "READONLY You can't write against a read only replica.";

  /// Commands that read the clock, unless they name an absolute time.
  private static final Set<String> TIMED =
      Set.of(
          "setex", "psetex", "expire", "pexpire", "xclaim", "xreadgroup", "xgroup|createconsumer");

  private final RedisService service;
  private final Bookmarks bookmarks;
  private volatile @Nullable SourceLink link;

  /// Runs the source's commands. It is no client, so no limit or permission applies.
  private @Nullable ClientSession session;

  Following(RedisService service) {
    this.service = service;
    bookmarks = new Bookmarks(service.shard.view());
    if (bookmarks.isImporting()) {
      throw new UsageException(
          "an import of Redis data into this store did not finish; run varve import again");
    } else if (service.routing != null && bookmarks.position() != null) {
      throw new UsageException(
          "this store follows a Redis server; serve it alone and run REPLICAOF NO ONE first");
    }
  }

  static void addTo(CommandTable table) {
    for (String name : List.of("replicaof", "slaveof")) {
      table.addStored(
          name + " (host port)|(NO ONE)",
          3,
          "admin noscript stale no_multi audit:3",
          Keys.NONE,
          "Replaces the Redis data with another server's and follows it, or stops following.",
          (call, args) -> call.service.following.change(args));
    }
  }

  /// Resumes after a restart. Call it before the shard starts.
  void start() {
    Position stored = bookmarks.position();
    if (stored != null) {
      connect(stored);
    }
  }

  private void connect(Position from) {
    SourceLink created =
        new SourceLink(
            service.shard, service.databases, service.scripting.functions, bookmarks, this, from);
    link = created;
    created.start();
  }

  /// Ends the connection. The stored position stays.
  void disconnect() {
    SourceLink open = link;
    if (open != null) {
      open.close();
    }
  }

  private Reply change(Args args) {
    if (service.routing != null) {
      throw CommandException.error("REPLICAOF not allowed in cluster mode.");
    }
    Position stored = bookmarks.position();
    Position next = null;
    if (!args.is(1, "no") || !args.is(2, "one")) {
      long port = Numbers.parseLong(args.get(2), "Invalid master port");
      if (port < 0 || port > 0xffff || !args.text(1).matches("[\\w.:%-]{1,255}")) {
        throw CommandException.error(
            "Invalid master " + (port < 0 || port > 0xffff ? "port" : "host"));
      }
      // A replica of the old source can continue its stream.
      next =
          stored == null
              ? new Position(args.text(1), (int) port, Position.NOTHING, 0, 0)
              : new Position(
                  args.text(1), (int) port, stored.stream(), stored.offset(), stored.database());
    } else if (stored != null && stored.isPartial()) {
      IntStream.range(0, Databases.COUNT).forEach(service.databases::flush);
      service.scripting.functions.stored().clear();
    }
    bookmarks.setPosition(next);
    disconnect();
    link = null;
    if (next != null) {
      connect(next);
    }
    // If the change cannot be committed, the stored position still holds.
    service.shard.afterCommit(failure -> {
      if (failure != null) {
        service.shard.execute(this::restart);
      }
    });
    return Reply.OK;
  }

  private void restart() {
    disconnect();
    link = null;
    start();
  }

  boolean runsIn(ClientSession other) {
    return other == session;
  }

  boolean isActive() {
    return link != null;
  }

  /// Returns the time up to which this server removes expired keys by itself.
  long expiryTime() {
    return link == null ? System.currentTimeMillis() : SourceLink.BEFORE_EXPIRY;
  }

  /// Returns the error for a client's write, or null if the server follows no other.
  @Nullable String writeRefusal() {
    return link == null ? null : READ_ONLY;
  }

  /// Rejects a client's use of the Redis data that following does not allow.
  void check(Call call) {
    if (link == null || call.isFromSource()) {
      return;
    }
    boolean data =
        Routing.isData(call.entry)
            || Scripting.runsScript(call.entry)
            || call.entry.name().matches("function\\|.*|sync");
    if (data && isLoading()) {
      throw new CommandException("LOADING Redis is loading the dataset in memory");
    } else if (data && call.entry.command().has(Flag.WRITE)) {
      throw new CommandException(READ_ONLY);
    }
  }

  boolean isLoading() {
    Position stored = link == null ? null : bookmarks.position();
    return stored != null && stored.isPartial();
  }

  @Override
  public ServerConfig config() {
    return service.config();
  }

  @Override
  public Reply apply(int database, Args args) {
    CommandTable.Entry entry = service.commands.find(args);
    String name = RdbReader.quote(args.get(0));
    if (entry == null || !entry.command().accepts(args.size()) || !isReplicated(entry)) {
      throw CommandException.error(
          "the source sent the command " + name + ", which Varve cannot apply");
    } else if (database < 0 || database >= Databases.COUNT) {
      throw CommandException.error(
          "the source wrote to database "
              + database
              + ", but Varve has the databases 0 to "
              + (Databases.COUNT - 1));
    }
    if (session == null) {
      InetSocketAddress nowhere = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
      session = new ClientSession(service, 0, new Silence(), nowhere, nowhere);
      session.repliesToSkip = Long.MAX_VALUE;
    }
    session.database = database;
    Call call = new Call(session, entry, args);
    int savepoint = service.shard.view().savepoint();
    Reply reply;
    try {
      reply = service.dispatcher.run(call, timeOf(call));
    } catch (LimitException _) {
      service.shard.view().rollback(savepoint);
      throw new TooLargeException("the command " + name);
    }
    if (reply instanceof Reply.Failure(String text)) {
      throw text.startsWith("OOM ")
          ? new TooLargeException("the command " + name)
          : CommandException.error("the source's command " + name + " failed here: " + text);
    }
    return reply;
  }

  boolean followsValkey() {
    SourceLink open = link;
    return open != null && open.isValkey();
  }

  private static boolean isReplicated(CommandTable.Entry entry) {
    return Routing.isData(entry)
        || entry
            .name()
            .matches("s?publish|script\\|(load|flush)|function\\|(load|delete|flush|restore)");
  }

  /// Returns a time at which the command's keys exist as they did on the source, which would have
  /// deleted them first otherwise.
  private long timeOf(Call call) {
    Args args = call.args;
    String name = call.entry.name();
    boolean timed =
        TIMED.contains(name)
            || (name.equals("set")
                && IntStream.range(3, args.size())
                    .anyMatch(i -> args.is(i, "ex") || args.is(i, "px")))
            || (name.equals("restore")
                && args.integer(2) != 0
                && IntStream.range(4, args.size()).noneMatch(i -> args.is(i, "absttl")));
    if (!timed) {
      return SourceLink.BEFORE_EXPIRY;
    }
    long now = System.currentTimeMillis();
    service.databases.begin(SourceLink.BEFORE_EXPIRY);
    for (byte[] key : Routing.keys(call.entry, args)) {
      long expiresAt = call.db().expiresAt(key);
      now = expiresAt == 0 ? now : Math.min(now, expiresAt);
    }
    return now;
  }

  @Override
  public void changed() {
    service.pubSub.deliverPublished();
    service.shard.endCommand();
    service.blocking.serveReady();
  }

  /// Returns the reply to `ROLE`.
  public Reply role() {
    SourceLink open = link;
    return open == null
        ? service.topology().role()
        : Reply.array(
            Texts.items(
                "slave",
                open.position().host(),
                open.position().port(),
                open.state().name().toLowerCase(Locale.ROOT),
                open.position().offset()));
  }

  /// Returns the replication section of `INFO`.
  Fields replication() {
    SourceLink open = link;
    if (open == null) {
      return service.topology().replication();
    }
    Position position = open.position();
    return new Fields()
        .put("role", "slave")
        .put("master_host", position.host())
        .put("master_port", position.port())
        .put("master_link_status", open.state() == SourceLink.State.CONNECTED ? "up" : "down")
        .put("master_link_error", Texts.wire(open.problem().replaceAll("\\p{Cntrl}", " ")))
        .put("master_sync_in_progress", open.state() == SourceLink.State.SYNC ? 1 : 0)
        .put("slave_repl_offset", position.offset())
        .put("slave_read_only", 1)
        .put("connected_slaves", 0)
        .put("master_repl_offset", position.offset());
  }

  /// The source expects no replies.
  private static final class Silence implements Transport {
    @Override
    public void send(Output output) {}

    @Override
    public void resumeInput() {}

    @Override
    public void abort() {}
  }
}
