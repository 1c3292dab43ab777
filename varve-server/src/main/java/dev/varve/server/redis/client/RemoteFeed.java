package dev.varve.server.redis.client;

import dev.varve.kv.Change;
import dev.varve.kv.Commit;
import dev.varve.kv.FeedOptions;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.UsageException;
import dev.varve.server.reply.Reply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The part of [dev.varve.kv.ChangeFeed] that reads past commits.
final class RemoteFeed {
  private final Requests requests;
  private final Queue<Reply> page = new ArrayDeque<>();

  RemoteFeed(Requests requests, FeedOptions options) {
    this.requests = requests;
    List<Object> words =
        new ArrayList<>(
            List.of(
                "VARVE",
                "CHANGES",
                options.seen() == null ? options.after() : options.seen().toString()));
    if (options.consumer() != null) {
      Collections.addAll(words, "CONSUMER", options.consumer());
    }
    options.keyspaces().forEach(name -> Collections.addAll(words, "KEYSPACE", name));
    requests.call(words.toArray());
  }

  public @Nullable Commit poll() {
    List<Reply> commit = requests.next(page, "VARVE", "POLL");
    return commit == null
        ? null
        : new Commit(
            Requests.number(commit.getFirst()),
            Requests.items(commit.getLast()).stream()
                .map(Requests::items)
                .map(RemoteFeed::decode)
                .toList());
  }

  private static Change decode(List<Reply> fields) {
    String keyspace = Requests.text(fields.get(1));
    return switch (Requests.text(fields.getFirst())) {
      case "put" ->
          new Change.Put(keyspace, Requests.bytes(fields.get(2)), Requests.bytes(fields.get(3)));
      case "delete" -> new Change.Delete(keyspace, Requests.bytes(fields.get(2)));
      case "delete-range" ->
          new Change.DeleteRange(
              keyspace,
              bound(fields.get(2), KeyRange::atLeast)
                  .intersect(bound(fields.get(3), KeyRange::lessThan)));
      case "load" -> new Change.Load(keyspace, Requests.number(fields.get(2)));
      case "create-keyspace" ->
          new Change.CreateKeyspace(keyspace, KeyspaceOptions.parse(Requests.text(fields.get(2))));
      case "drop-keyspace" -> new Change.DropKeyspace(keyspace);
      default ->
          throw new UsageException(
              "the server sent an unknown kind of change; upgrade this client");
    };
  }

  private static KeyRange bound(Reply key, Function<byte[], KeyRange> range) {
    return key instanceof Reply.Bulk bulk ? range.apply(bulk.bytes()) : KeyRange.all();
  }

  public void acknowledge(long sequence) {
    requests.call("VARVE", "ACK", sequence);
  }

  /// Closes the feed on the server, so that its consumer can open another at once.
  public void close() {
    requests.call("KV.CLOSE");
  }
}
