package dev.varve.server.redis.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.BackupOptions;
import dev.varve.kv.Bookmark;
import dev.varve.kv.Change;
import dev.varve.kv.ChangeFeed;
import dev.varve.kv.Commit;
import dev.varve.kv.FeedOptions;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceStats;
import dev.varve.kv.Store;
import dev.varve.server.auth.Denial;
import dev.varve.server.cluster.Cluster;
import dev.varve.server.command.Args;
import dev.varve.server.command.Texts;
import dev.varve.server.maintenance.BackupListing;
import dev.varve.server.maintenance.Maintenance;
import dev.varve.server.redis.session.Call;
import dev.varve.server.redis.session.CommandTable;
import dev.varve.server.redis.session.Pager;
import dev.varve.server.redis.session.RedisService;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import dev.varve.server.sql.TableCheck;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The subcommands of `VARVE`: the store's own tools. Reports are the API's records as JSON.
final class StoreCommands {
  private static final String ADMIN = "admin no_multi";

  private StoreCommands() {}

  static void addTo(CommandTable table) {
    report(table, "stats", "the store's statistics", Store::stats);
    report(table, "advice", "tuning advice", Store::advice);
    report(table, "recovery", "what recovery found at startup", Store::recovery);
    report(table, "history", "the origin of the store's commits", Store::history);
    report(table, "consumers", "the change-feed consumers", Store::feedConsumers);
    report(table, "snapshots", "the named snapshots", Store::snapshots);
    report(
        table,
        "keyspaces",
        "the statistics of each plain keyspace",
        store -> store.keyspaces().stream().map(Keyspace::stats).toList());
    report(
        table,
        "layers",
        "the statistics of internal keyspaces, by layer and name,",
        StoreCommands::layers);
    table.add(
        "varve|count layer name",
        4,
        "no_multi @dangerous",
        "Counts the entries of an internal keyspace.",
        StoreCommands::count);
    table.add(
        "varve|options",
        2,
        "@connection",
        "Returns the store's options.",
        (call, _) -> Reply.bulk(call.service.store().options().toText()));
    table.add(
        "varve|verify [DEEP|TABLES]",
        -2,
        ADMIN + " audit:3",
        "Verifies every file, or with TABLES the SQL indexes, and returns a JSON report.",
        StoreCommands::verify);
    table.add(
        "varve|backup name [FULL] [EVERY-COMMIT] | name CANCEL",
        -3,
        ADMIN + " audit:5",
        "Adds a backup under the configured directory and returns a JSON report. CANCEL stops those"
            + " with this name that have not ended, and returns their number.",
        StoreCommands::backup);
    table.add(
        "varve|backups",
        2,
        ADMIN,
        "Returns the backups under the configured directory, and the schedule, as JSON.",
        (call, _) ->
            call.offload(
                call.service.readWorkers,
                () ->
                    Texts.json(
                        BackupListing.of(
                            call.service.server.maintenance(), call.service.config()))));
    table.add(
        "varve|keyid",
        2,
        "no_multi @connection",
        "Returns the id of the master key, or null if the store is not encrypted.",
        (call, _) ->
            call.offload(
                call.service.readWorkers,
                () -> call.service.store().keyId().<Reply>map(Reply::bulk).orElse(Reply.NULL)));
    table.add(
        "varve|rotatekey",
        2,
        ADMIN + " audit:2",
        "Switches this node to the current key of its key file or provider, and returns the key's"
            + " id.",
        (call, _) ->
            call.offload(
                call.service.server.maintenance(), () -> Reply.bulk(rotateKey(call.service))));
    table.add(
        "varve|changes after [CONSUMER name] [KEYSPACE name ...]",
        -3,
        ADMIN + " audit:16",
        "Opens the connection's feed of changes to plain keyspaces, after a commit or a bookmark.",
        StoreCommands::changes);
    table.add(
        "varve|confirmfork",
        2,
        ADMIN + " audit:2",
        "Declares that no consumer of the feed has seen commits that this restored store lacks.",
        (call, _) ->
            call.offload(
                call.service.readWorkers,
                () -> {
                  call.service.store().confirmFork();
                  return Reply.OK;
                }));
    table.add(
        "varve|poll count",
        3,
        ADMIN,
        "Returns the feed's next commits.",
        (call, args) -> {
          FeedPager pager = feed(call);
          return call.offload(
              call.service.readWorkers, () -> pager.page(args.between(2, 1, Long.MAX_VALUE)));
        });
    table.add(
        "varve|ack sequence",
        3,
        ADMIN,
        "Advances the feed's consumer.",
        (call, args) -> {
          feed(call).feed.acknowledge(args.integer(2));
          return Reply.OK;
        });
  }

  private static void report(
      CommandTable table, String name, String what, Function<Store, Object> source) {
    table.add(
        "varve|" + name,
        2,
        "no_multi @dangerous",
        "Returns " + what + " as JSON.",
        (call, _) ->
            call.offload(
                call.service.readWorkers, () -> Texts.json(source.apply(call.service.store()))));
  }

  private static Object layers(Store store) {
    Map<String, Map<String, KeyspaceStats>> layers = new TreeMap<>();
    for (String layer : store.layers()) {
      store
          .layerKeyspaces(layer)
          .forEach((name, keyspace) ->
              layers.computeIfAbsent(layer, _ -> new TreeMap<>()).put(name, keyspace.stats()));
    }
    return layers;
  }

  private static Reply count(Call call, Args args) {
    Keyspace keyspace =
        call.service
            .store()
            .findLayerKeyspace(args.text(2), new String(args.get(3), UTF_8))
            .orElseThrow(() -> CommandException.error("no such keyspace; see VARVE LAYERS"));
    return call.offload(call.service.readWorkers, () -> Reply.of(keyspace.count()));
  }

  private static Set<String> flags(Args args, int start, String... known) {
    Set<String> given =
        IntStream.range(start, args.size()).mapToObj(args::word).collect(Collectors.toSet());
    if (!Set.of(known).containsAll(given)) {
      throw CommandException.syntax();
    }
    return given;
  }

  private static Reply verify(Call call, Args args) {
    Maintenance maintenance = call.service.server.maintenance();
    if (args.size() == 3 && args.is(2, "tables")) {
      return call.offload(maintenance, () -> Texts.json(TableCheck.run(call.service.sql)));
    }
    boolean deep = flags(args, 2, "deep").contains("deep");
    return call.offload(maintenance, () -> Texts.json(maintenance.verify(deep)));
  }

  private static Reply backup(Call call, Args args) {
    Maintenance maintenance = call.service.server.maintenance();
    String name = args.text(2);
    if (args.size() == 4 && args.is(3, "cancel")) {
      return Reply.of(maintenance.requestedBackups().cancel(name));
    }
    Set<String> flags = flags(args, 3, "full", "every-commit");
    BackupOptions options =
        new BackupOptions(flags.contains("full"), flags.contains("every-commit"), null);
    var request = maintenance.requestedBackups().create(name, maintenance);
    return call.offload(
        request,
        () -> {
          try {
            return Texts.json(maintenance.backup(name, options, request::isCancelled));
          } catch (CancellationException _) {
            throw CommandException.error("the backup was cancelled");
          }
        });
  }

  private static String rotateKey(RedisService service) {
    Cluster cluster = service.server.cluster();
    return cluster == null ? service.store().rotateKey() : cluster.rotateKey();
  }

  private static Reply changes(Call call, Args args) {
    requireAllKeys(call);
    String consumer = null;
    Set<String> keyspaces = new HashSet<>();
    for (int i = 3; i < args.size(); i += 2) {
      switch (args.word(i)) {
        case "consumer" -> consumer = new String(args.get(i + 1), UTF_8);
        case "keyspace" -> keyspaces.add(PlainCommands.name(args.get(i + 1)));
        default -> throw CommandException.syntax();
      }
    }
    Bookmark seen = args.text(2).contains("@") ? Bookmark.parse(args.text(2)) : null;
    FeedOptions options =
        new FeedOptions(
            seen == null ? args.integer(2) : seen.sequence(), consumer, keyspaces, seen);
    return PlainCommands.open(call, () -> new FeedPager(call.service.store().changes(options)));
  }

  private static void requireAllKeys(Call call) {
    if (!call.mayReadAllKeys()) {
      call.service.denials.denied(call, new Denial(Denial.Reason.KEY, "*"));
      throw new CommandException("NOPERM The change feed needs permission to read all keys");
    }
  }

  private static FeedPager feed(Call call) {
    requireAllKeys(call);
    if (call.session.pager instanceof FeedPager pager) {
      return pager;
    }
    throw CommandException.error("no feed is open, or it was idle for too long; use VARVE CHANGES");
  }

  /// Returns each commit as its sequence number and an array of changes.
  private record FeedPager(ChangeFeed feed) implements Pager {
    @Override
    public @Nullable Reply next() {
      Commit commit = feed.poll();
      return commit == null
          ? null
          : Reply.array(
              Reply.of(commit.sequence()),
              Reply.array(commit.changes().stream().map(FeedPager::encode).toList()));
    }

    private static Reply encode(Change change) {
      String keyspace = Texts.wire(change.keyspace());
      return Reply.array(
          switch (change) {
            case Change.Put put ->
                Texts.items("put", keyspace, Reply.bulk(put.key()), Reply.bulk(put.value()));
            case Change.Delete delete -> Texts.items("delete", keyspace, Reply.bulk(delete.key()));
            case Change.DeleteRange(String _, KeyRange range) ->
                Texts.items(
                    "delete-range", keyspace, Reply.bulk(range.from()), Reply.bulk(range.to()));
            case Change.Load load -> Texts.items("load", keyspace, load.entries());
            case Change.CreateKeyspace created ->
                Texts.items("create-keyspace", keyspace, created.options().toText());
            case Change.DropKeyspace _ -> Texts.items("drop-keyspace", keyspace);
          });
    }

    @Override
    public void close() {
      feed.close();
    }
  }
}
