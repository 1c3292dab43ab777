package dev.varve.server.redis.data;

import dev.varve.server.command.Listing;
import dev.varve.server.datatype.Database;
import dev.varve.server.datatype.Members;
import dev.varve.server.reply.Reply;
import dev.varve.server.tuning.Threshold;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Builds the [Listing]s that several commands share.
final class Listings {

  private static final int KEY_OVERHEAD = 32;

  private Listings() {}

  /// Lists the names, the values, or both.
  static Listing of(Listing.Shape shape, Members members, boolean withNames, boolean withValues) {
    return new Listing(
        shape,
        members.size() * (withNames && withValues ? 2 : 1),
        new Listing.Source() {
          private byte @Nullable [] last;

          @Override
          public void drainTo(Predicate<Reply> sink) {
            members.visitAfter(
                last,
                (name, value) -> {
                  last = name;
                  // A page never ends between a name and its value.
                  boolean more = !withNames || sink.test(Reply.bulk(name));
                  return withValues ? sink.test(Reply.bulk(value)) : more;
                });
          }
        });
  }

  /// Lists the elements in a range of indexes, each of which makes `width` items.
  static <T> Listing of(
      Ranked<T> elements, Span span, boolean reverse, int width, Function<T, Reply> reply) {
    return new Listing(
        Listing.Shape.ARRAY,
        span.size() * width,
        new Listing.Source() {
          private long done;

          @Override
          public void drainTo(Predicate<Reply> sink) {
            Span rest = span.limit(done, -1, reverse);
            elements.visit(
                rest.from(),
                rest.to(),
                reverse,
                element -> {
                  done++;
                  return sink.test(reply.apply(element));
                });
          }
        });
  }

  /// A collection with indexes.
  @FunctionalInterface
  interface Ranked<T> {
    void visit(long from, long to, boolean reverse, Predicate<T> visitor);
  }

  /// Lists the keys that match a pattern. A first pass counts them.
  static Listing ofKeys(Database db, byte[] pattern) {
    long[] count = {0};
    long[] bytes = {0};
    Queue<byte[]> few = new ArrayDeque<>();
    db.scan(
        0,
        Long.MAX_VALUE,
        (key, _) -> {
          if (ScanPage.matches(pattern, key)) {
            count[0]++;
            bytes[0] += key.length + KEY_OVERHEAD;
            if (!db.tuning().exceeds(Threshold.KEPT_KEY_BYTES, bytes[0])) {
              few.add(key);
            }
          }
        });
    if (few.size() == count[0]) {
      return new Listing(
          Listing.Shape.ARRAY,
          count[0],
          sink -> {
            for (boolean more = true; more && !few.isEmpty(); ) {
              more = sink.test(Reply.bulk(few.remove()));
            }
          });
    }
    return new Listing(
        Listing.Shape.ARRAY,
        count[0],
        new Listing.Source() {
          private long cursor;
          private boolean ended;
          private boolean full;

          @Override
          public void drainTo(Predicate<Reply> sink) {
            for (full = false; !full && !ended; ended = cursor == 0) {
              cursor =
                  db.scan(
                      cursor,
                      db.tuning().get(Threshold.KEY_SCAN_STEP),
                      (key, _) ->
                          full |= ScanPage.matches(pattern, key) && !sink.test(Reply.bulk(key)));
              assert cursor == 0 || db.tuning().marks.hit(Threshold.KEY_SCAN_STEP);
            }
          }
        });
  }
}
