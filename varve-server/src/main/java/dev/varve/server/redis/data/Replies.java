package dev.varve.server.redis.data;

import dev.varve.server.command.Context;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Builds the reply shapes that several commands share.
final class Replies {
  private Replies() {}

  /// Applies `action` to each value and counts the true results.
  static <T> long count(List<T> values, Predicate<T> action) {
    long count = 0;
    for (T value : values) {
      count += action.test(value) ? 1 : 0;
    }
    return count;
  }

  static <T> List<Reply> each(List<T> values, Function<T, Reply> mapper) {
    List<Reply> items = new ArrayList<>(values.size());
    for (T value : values) {
      items.add(mapper.apply(value));
    }
    return items;
  }

  static <T> Reply array(List<T> values, Function<T, Reply> mapper) {
    return Reply.array(each(values, mapper));
  }

  /// Returns an array of two-element arrays if `nested`, otherwise one flat array.
  static <T> Reply pairs(
      List<T> values, boolean nested, Function<T, Reply> first, Function<T, Reply> second) {
    if (nested) {
      return array(values, value -> Reply.array(first.apply(value), second.apply(value)));
    }
    List<Reply> items = new ArrayList<>(2 * values.size());
    for (T value : values) {
      items.add(first.apply(value));
      items.add(second.apply(value));
    }
    return Reply.array(items);
  }

  /// Returns a bulk string or null, charged to the command's allowance.
  static Reply charged(Context context, byte @Nullable [] value) {
    context.db().allowance().chargeLoaded(value == null ? 0 : value.length);
    return Reply.bulk(value);
  }
}
