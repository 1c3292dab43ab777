package dev.varve.cli.record;

import static java.util.Objects.requireNonNullElse;

import dev.varve.cli.upgrade.ImportedTopics;
import dev.varve.kv.ByteSize;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.ingest.Origin;
import dev.varve.sql.session.Session;
import dev.varve.sql.type.Names;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Chooses the table of each topic, and applies the recording's cap to it.
///
/// @threads one at a time
final class TopicTables {

  private static final int CACHED_MAX = 4096;

  private final Session session;
  private final Subscription subscription;
  private final Map<String, String> names = new HashMap<>();
  private final Set<String> capped = new HashSet<>();

  TopicTables(Session session, Subscription subscription) {
    this.session = session;
    this.subscription = subscription;
  }

  /// Returns the options of new tables, as SQL.
  String options() {
    long size = requireNonNullElse(subscription.maxSize(), 0L);
    return "max_size = '"
        + (size == 0 ? "none" : size)
        + "', size_group = "
        + requireNonNullElse(group(), "none");
  }

  private @Nullable String group() {
    return subscription.sharedSize() ? "recording" : null;
  }

  /// Returns the tables whose names are known before any message has arrived.
  List<String> known() {
    return subscription.table() != null
        ? List.of(subscription.table())
        : new Topics(subscription.topics()).literals().stream().map(this::of).toList();
  }

  String of(String topic) {
    if (names.size() == CACHED_MAX) {
      names.clear();
    }
    return subscription.table() != null
        ? subscription.table()
        : topic.length() > 1000 ? choose(topic) : names.computeIfAbsent(topic, this::choose);
  }

  private String choose(String topic) {
    return ImportedTopics.tableForRecording(session.schema(), Origin.RECORDER.name(topic));
  }

  /// Gives the cap to all tables that share it, including those whose topics are silent now.
  void capGroup() {
    for (Table table : session.schema().tables()) {
      if (group() != null
          && table.series() != null
          && Objects.equals(group(), table.series().sizeGroup())) {
        cap(table.name());
      }
    }
  }

  /// Applies a cap that the user has given to an existing time series, or else reports the one that
  /// it has, once.
  void cap(String name) {
    Table table = capped.contains(name) ? null : session.schema().findTable(name);
    if (table == null || table.series() == null) {
      return;
    }
    Long size = subscription.maxSize();
    long old = table.series().maxBytes();
    if (size == null && old > 0) {
      Tally.warn(
          "table %s deletes its oldest rows beyond %s; --max-size none removes that cap"
              .formatted(Names.quote(name), new ByteSize(old)));
    } else if (size != null
        && (old != size || !Objects.equals(table.series().sizeGroup(), group()))) {
      session.execute("ALTER TABLE " + Names.quote(name) + " SET (" + options() + ")").close();
    }
    capped.add(name);
  }
}
