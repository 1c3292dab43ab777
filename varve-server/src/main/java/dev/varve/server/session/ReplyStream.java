package dev.varve.server.session;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.command.Listing;
import dev.varve.server.command.Streamable;
import dev.varve.server.config.Setting;
import dev.varve.server.datatype.Database;
import dev.varve.server.datatype.Databases;
import dev.varve.server.datatype.KeyListener;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import dev.varve.server.shard.FrozenView;
import dev.varve.server.shard.View;
import dev.varve.server.wire.ReplyEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/// A large reply that is read from a snapshot, page by page, as the client receives it.
///
/// @threads the shard's thread only
final class ReplyStream implements AutoCloseable {
  /// A reply streams if holding it would take more memory than this.
  private static final long WHOLE_BYTES_MAX = 1 << 20;

  private static final long PAGE_BYTES_MAX = 128 << 10;

  private static final KeyListener NOBODY =
      new KeyListener() {
        @Override
        public void changed(int database, byte[] key) {}

        @Override
        public void replaced(int database) {}
      };

  private final FrozenView view;
  private final Databases databases;
  private final long now;
  private final Listing listing;
  private final long pageBytes;
  private long sent;
  private long pageSize;

  /// The client's settings with the snapshot's data.
  private record Frozen(Databases databases, int selected, boolean resp3) implements Context {
    @Override
    public boolean mayReadAllKeys() {
      return false;
    }

    @Override
    public void block(List<byte[]> keys, long timeoutMillis, Args retry) {}

    @Override
    public boolean isRetry() {
      return false;
    }
  }

  private ReplyStream(FrozenView view, Databases databases, Listing listing, long pageBytes) {
    this.databases = databases;
    now = databases.get(0).now();
    this.view = view;
    this.listing = listing;
    this.pageBytes = pageBytes;
  }

  /// Runs a command. If its reply is large, sets [Call#stream] and returns a placeholder.
  static Reply run(Call call, Streamable handler) {
    Database db = call.db();
    if (!handler.costly()) {
      db.allowance().lowerTo(WHOLE_BYTES_MAX);
    }
    try {
      return handler.run(call, call.args);
    } catch (CommandException e) {
      if (!db.allowance().isExceeded()) {
        throw e;
      }
    }
    open(
        call,
        (_, databases) ->
            handler
                .listing()
                .apply(new Frozen(databases, call.selected(), call.resp3()), call.args));
    return Reply.OK;
  }

  /// Takes a snapshot, and sets [Call#stream] to what `lister` makes of it.
  static void open(Call call, BiFunction<View, Databases, Listing> lister) {
    long now = call.db().now();
    call.shard().submit();
    if (call.service.routing != null) {
      call.service.routing.checkCurrent(call);
    }
    long clientBytes = call.service.config().number(Setting.MAX_CLIENT_BUFFER);
    FrozenView view = call.shard().view().freeze();
    try {
      Databases databases = new Databases(view, NOBODY, clientBytes);
      databases.begin(now);
      Listing listing = lister.apply(view, databases);
      call.stream =
          new ReplyStream(view, databases, listing, Math.min(PAGE_BYTES_MAX, clientBytes / 8));
    } catch (RuntimeException | Error e) {
      view.close();
      throw e;
    }
  }

  Listing listing() {
    return listing;
  }

  boolean hasEnded() {
    return sent >= listing.count();
  }

  /// Returns the next items.
  List<Reply> nextPage() {
    List<Reply> page = new ArrayList<>();
    pageSize = 0;
    databases.begin(now); // Each page has its own allowance.

    listing
        .source()
        .drainTo(
            item -> {
              page.add(item);
              sent += item instanceof Reply.Sequence several ? several.items().size() : 1;
              pageSize += ReplyEncoder.size(item);
              return pageSize < pageBytes;
            });
    if (page.isEmpty() && listing.shape() == Listing.Shape.BYTES) {
      sent = listing.count();
    }
    if (sent > listing.count() || (page.isEmpty() && !hasEnded())) {
      throw new IllegalStateException("a reply of " + listing.count() + " items had " + sent);
    }
    return page;
  }

  @Override
  public void close() {
    view.close();
  }
}
