package dev.varve.sql.setting;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The notices of a session's current statement.
///
/// @threads the session's
public final class Notices {
  /// Further notices of one statement are dropped, unless they can be sent at once.
  private static final int COUNT_MAX = 1000;

  /// So are those that follow this many characters.
  private static final int CHARACTERS_MAX = 1 << 20;

  private final Settings settings;
  private final List<Notice> pending = new ArrayList<>();
  private long characters;

  /// How many of the first pending notices the client has already.
  private int sent;

  /// The sent notices of a statement that has restarted. The client does not get them twice.
  private final Deque<Notice> repeated = new ArrayDeque<>(0);

  /// Creates an empty list that follows `client_min_messages`.
  public Notices(Settings settings) {
    this.settings = settings;
  }

  /// Adds a notice if the client wants it.
  public void add(Notice notice) {
    if (pending.size() < COUNT_MAX
        && characters < CHARACTERS_MAX
        && (notice.level() == Notice.Level.INFO
            || notice.level().compareTo(settings.get(SettingTable.CLIENT_MIN_MESSAGES)) >= 0)) {
      pending.add(notice);
      characters += length(notice);
      if (notice.equals(repeated.poll())) {
        sent++;
      } else {
        repeated.clear();
      }
    }
  }

  private static long length(Notice notice) {
    return Stream.of(notice.message(), notice.detail(), notice.hint())
        .filter(Objects::nonNull)
        .mapToLong(String::length)
        .sum();
  }

  /// Offers the unsent notices to a sink, which returns whether it has sent them.
  public void flush(Predicate<List<Notice>> sink) {
    if (sent < pending.size() && sink.test(pending.subList(sent, pending.size()))) {
      sent = pending.size();
      if (sent >= COUNT_MAX / 2 || characters >= CHARACTERS_MAX / 2) {
        clear();
      }
    }
  }

  /// Removes all notices, and returns the unsent ones.
  public List<Notice> take() {
    if (pending.isEmpty()) {
      return List.of();
    }
    List<Notice> taken = List.copyOf(pending.subList(sent, pending.size()));
    clear();
    return taken;
  }

  /// Drops all notices.
  public void clear() {
    pending.clear();
    characters = 0;
    sent = 0;
    repeated.clear();
  }

  /// Returns the number of notices so far.
  public int count() {
    return pending.size();
  }

  /// Drops all but the first notices.
  public void keep(int count) {
    while (pending.size() > count) {
      Notice last = pending.removeLast();
      characters -= length(last);
      if (sent > pending.size()) {
        sent--;
        repeated.addFirst(last);
      }
    }
  }
}
