package dev.varve.sql.setting;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// The notices of a session's current statement.
///
/// @threads the session's
public final class Notices {
  /// Further notices of one statement are dropped.
  private static final int COUNT_MAX = 1000;

  /// So are those that follow this many characters.
  private static final int CHARACTERS_MAX = 1 << 20;

  private final Settings settings;
  private final List<Notice> pending = new ArrayList<>();
  private long characters;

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
    }
  }

  private static long length(Notice notice) {
    return Stream.of(notice.message(), notice.detail(), notice.hint())
        .filter(Objects::nonNull)
        .mapToLong(String::length)
        .sum();
  }

  /// Removes and returns all notices.
  public List<Notice> take() {
    if (pending.isEmpty()) {
      return List.of();
    }
    List<Notice> taken = List.copyOf(pending);
    clear();
    return taken;
  }

  /// Drops all notices.
  public void clear() {
    pending.clear();
    characters = 0;
  }

  /// Returns the number of notices so far.
  public int count() {
    return pending.size();
  }

  /// Drops all but the first notices.
  public void keep(int count) {
    while (pending.size() > count) {
      characters -= length(pending.removeLast());
    }
  }
}
