package dev.varve.server.redis.client;

import dev.varve.kv.Advice;
import dev.varve.kv.BackupOptions;
import dev.varve.kv.BackupReport;
import dev.varve.kv.ChangeFeed;
import dev.varve.kv.Durability;
import dev.varve.kv.FeedConsumer;
import dev.varve.kv.FeedOptions;
import dev.varve.kv.History;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.KeyspaceStats;
import dev.varve.kv.NamedSnapshot;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RecoveryReport;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.StoreStats;
import dev.varve.kv.VerifyReport;
import dev.varve.server.reply.Reply;
import dev.varve.sql.storage.verify.TableVerifier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/// The part of [Store] that `varve --server` needs, over one connection. One cursor or change feed
/// can be open at a time.
///
/// @threads one at a time
public final class RemoteStore {
  private final Requests requests;

  private RemoteStore(Requests requests) {
    this.requests = requests;
  }

  /// Logs in and returns the store. Closing the store closes `client`.
  ///
  /// @param user null for the default user
  /// @param password empty if there is none
  public static Store over(RespClient client, @Nullable String user, String password) {
    return Partial.of(Store.class, new RemoteStore(Requests.logIn(client, user, password)));
  }

  /// Compares the SQL indexes of a store that [#over] returned with their rows, on the server.
  public static TableVerifier.Report verifyTables(Store remote) {
    return requestsOf(remote).json(TableVerifier.Report.class, "VARVE", "VERIFY", "TABLES");
  }

  /// Throws [dev.varve.kv.UsageException] unless the server writes at this durability.
  public static void requireDurability(Store remote, Durability wanted) {
    RemoteKeyspace.requireOffered(requestsOf(remote), wanted);
  }

  static Requests requestsOf(Store remote) {
    return ((RemoteStore) Partial.targetOf(remote)).requests;
  }

  public Keyspace keyspace(String name) {
    return findKeyspace(name).orElseGet(() -> create(name, "KV.CREATE", name));
  }

  public Keyspace keyspace(String name, KeyspaceOptions options) {
    return create(name, "KV.CREATE", name, options.toText());
  }

  private Keyspace create(String name, Object... command) {
    requests.call(command);
    return handle(name, null);
  }

  public Optional<Keyspace> findKeyspace(String name) {
    return requests.call("KV.OPTIONS", name) instanceof Reply.Bulk
        ? Optional.of(handle(name, null))
        : Optional.empty();
  }

  public List<Keyspace> keyspaces() {
    return Arrays.stream(requests.json(KeyspaceStats[].class, "VARVE", "KEYSPACES"))
        .map(stats -> handle(stats.name(), stats))
        .toList();
  }

  public List<String> layers() {
    return List.copyOf(layerStats().keySet());
  }

  public SortedMap<String, Keyspace> layerKeyspaces(String layer) {
    SortedMap<String, Keyspace> found = new TreeMap<>();
    layerStats()
        .getOrDefault(layer, Map.of())
        .forEach((name, stats) ->
            found.put(
                name, Partial.of(Keyspace.class, new LayerKeyspace(requests, layer, name, stats))));
    return found;
  }

  /// An internal keyspace, whose entries the server counts but does not reveal.
  record LayerKeyspace(Requests requests, String layer, String nameInLayer, KeyspaceStats stats) {
    public String name() {
      return stats.name();
    }

    public long count() {
      return Requests.number(requests.call("VARVE", "COUNT", layer, nameInLayer));
    }
  }

  private Map<String, Map<String, KeyspaceStats>> layerStats() {
    return JsonMapper.shared()
        .readValue(Requests.bytes(requests.call("VARVE", "LAYERS")), new TypeReference<>() {});
  }

  private Keyspace handle(String name, @Nullable KeyspaceStats stats) {
    return Partial.of(Keyspace.class, new RemoteKeyspace(requests, name, List.of(), stats));
  }

  public Snapshot snapshot(String name) {
    return Partial.of(Snapshot.class, name);
  }

  public List<NamedSnapshot> snapshots() {
    return List.of(requests.json(NamedSnapshot[].class, "VARVE", "SNAPSHOTS"));
  }

  public StoreStats stats() {
    return requests.json(StoreStats.class, "VARVE", "STATS");
  }

  public List<Advice> advice() {
    return List.of(requests.json(Advice[].class, "VARVE", "ADVICE"));
  }

  public RecoveryReport recovery() {
    return requests.json(RecoveryReport.class, "VARVE", "RECOVERY");
  }

  public StoreOptions options() {
    return StoreOptions.parse(Requests.text(requests.call("VARVE", "OPTIONS")));
  }

  public VerifyReport verify(boolean deep, ProgressListener unused) {
    return deep
        ? requests.json(VerifyReport.class, "VARVE", "VERIFY", "DEEP")
        : requests.json(VerifyReport.class, "VARVE", "VERIFY");
  }

  public BackupReport backup(Path name, BackupOptions options, ProgressListener unused) {
    List<Object> words = new ArrayList<>(List.of("VARVE", "BACKUP", name));
    if (options.full()) {
      words.add("FULL");
    }
    if (options.everyCommit()) {
      words.add("EVERY-COMMIT");
    }
    return requests.json(BackupReport.class, words.toArray());
  }

  public String rotateKey() {
    return Requests.text(requests.call("VARVE", "ROTATEKEY"));
  }

  public Optional<String> keyId() {
    return Optional.of(requests.call("VARVE", "KEYID"))
        .filter(Reply.Bulk.class::isInstance)
        .map(Requests::text);
  }

  public History history() {
    return requests.json(History.class, "VARVE", "HISTORY");
  }

  public List<FeedConsumer> feedConsumers() {
    return List.of(requests.json(FeedConsumer[].class, "VARVE", "CONSUMERS"));
  }

  public void confirmFork() {
    requests.call("VARVE", "CONFIRMFORK");
  }

  public ChangeFeed changes(FeedOptions options) {
    return Partial.of(ChangeFeed.class, new RemoteFeed(requests, options));
  }

  public void close() {
    requests.client().close();
  }
}
