package dev.varve.server.redis.session;

import dev.varve.server.command.FrozenContext;
import dev.varve.server.command.Listing;
import dev.varve.server.command.Streamable;
import dev.varve.server.config.Setting;
import dev.varve.server.datatype.Database;
import dev.varve.server.datatype.Databases;
import dev.varve.server.flow.Buffers;
import dev.varve.server.redis.upgrade.DataUpgrade;
import dev.varve.server.redis.wire.ReplyEncoder;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import dev.varve.server.tuning.Threshold;
import dev.varve.server.writepath.FrozenView;
import dev.varve.server.writepath.View;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// A large reply that is read from a snapshot, page by page, as the client receives it.
///
/// @threads one at a time
public final class ReplyStream implements AutoCloseable {

  private final Buffers buffers;
  private final FrozenView view;
  private final Databases databases;
  private final long now;
  private final BiFunction<View, Databases, Listing> lister;
  private @Nullable Listing listing;
  private final long pageBytes;
  private long sent;
  private long pageSize;
  private long replayBytes;

  private ReplyStream(
      Buffers buffers,
      FrozenView view,
      long now,
      long clientBytes,
      BiFunction<View, Databases, Listing> lister) {
    this.buffers = buffers;
    this.view = view;
    this.now = now;
    this.lister = lister;
    pageBytes = Math.min(view.tuning().get(Threshold.REPLY_PAGE_BYTES), clientBytes / 8);
    databases = Databases.ofSnapshot(view, new DataUpgrade(), clientBytes, this::holdReplay);
    databases.begin(now);
  }

  /// Runs a command. If its reply is large, sets [Call#stream] and returns a placeholder.
  static Reply run(Call call, Streamable handler) {
    Database db = call.db();
    if (!handler.costly()) {
      db.allowance().lowerTo(call.service.tuning.get(Threshold.WHOLE_REPLY_BYTES));
    }
    try {
      return handler.run(call, call.args);
    } catch (CommandException e) {
      if (!db.allowance().isExceeded()) {
        throw e;
      }
    }
    assert call.service.tuning.marks.hit(Threshold.WHOLE_REPLY_BYTES);
    int selected = call.selected();
    boolean resp3 = call.resp3();
    open(
        call,
        (_, databases) ->
            handler.listing().apply(new FrozenContext(databases, selected, resp3), call.args));
    return Reply.OK;
  }

  /// Takes a snapshot, and sets [Call#stream] to what `lister` makes of it on another thread.
  public static void open(Call call, BiFunction<View, Databases, Listing> lister) {
    long now = call.db().now();
    call.shard().view().proceed();
    call.shard().submit();
    if (call.service.routing != null) {
      call.service.routing.checkCurrent(call);
    }
    long clientBytes = call.service.config().number(Setting.MAX_CLIENT_BUFFER);
    FrozenView view = call.shard().view().freeze();
    try {
      call.stream = new ReplyStream(call.service.server.buffers, view, now, clientBytes, lister);
    } catch (RuntimeException | Error e) {
      view.close();
      throw e;
    }
  }

  private void holdReplay(long bytes) {
    releaseReplay();
    if (!buffers.tryHoldReplay(bytes)) {
      throw new CommandException(
          "OOM the pending changes of a value do not fit in max-total-buffer; try again later");
    }
    replayBytes = bytes;
  }

  private void releaseReplay() {
    if (replayBytes > 0) {
      buffers.releaseReplay(replayBytes);
      replayBytes = 0;
    }
  }

  /// Returns the listing. The first call may have to read all of its data.
  Listing listing() {
    if (listing == null) {
      listing = lister.apply(view, databases);
    }
    return listing;
  }

  /// Returns an upper bound of the encoded size of the last page.
  long pageSize() {
    return pageSize;
  }

  boolean hasEnded() {
    return sent >= listing().count();
  }

  /// Returns the next items.
  List<Reply> nextPage() {
    Listing whole = listing();
    List<Reply> page = new ArrayList<>();
    pageSize = 0;
    databases.begin(now); // Each page has its own allowance.

    whole
        .source()
        .drainTo(item -> {
          page.add(item);
          sent += item instanceof Reply.Sequence several ? several.items().size() : 1;
          pageSize += ReplyEncoder.size(item);
          return pageSize < pageBytes;
        });
    if (page.isEmpty() && whole.shape() == Listing.Shape.BYTES) {
      sent = whole.count();
    }
    if (sent > whole.count() || (page.isEmpty() && !hasEnded())) {
      throw new IllegalStateException("a reply of " + whole.count() + " items had " + sent);
    }
    assert hasEnded() || view.tuning().marks.hit(Threshold.REPLY_PAGE_BYTES);
    return page;
  }

  @Override
  public void close() {
    releaseReplay();
    view.close();
  }
}
