package dev.varve.server.redis.session;

import dev.varve.server.redis.wire.ReplyEncoder;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A scan or change feed that a session reads in pages. Used by one thread at a time.
public interface Pager extends AutoCloseable {
  /// A page ends with the item that takes it past this size.
  int PAGE_BYTES = 256 << 10;

  /// Returns the next item, or null at the end.
  @Nullable Reply next();

  @Override
  void close();

  /// Returns an array of at most `count` items, empty at the end.
  default Reply page(long count) {
    List<Reply> items = new ArrayList<>();
    long bytes = 0;
    while (items.size() < count && bytes < PAGE_BYTES) {
      Reply item = next();
      if (item == null) {
        break;
      }
      items.add(item);
      bytes += ReplyEncoder.size(item);
    }
    return Reply.array(items);
  }
}
