package dev.varve.sync.device;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.RollUp;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.ToolSession;
import dev.varve.sql.type.SqlException;
import dev.varve.sync.protocol.Shape;
import dev.varve.sync.tables.TablePattern;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/// Finds the tables that match a sync's patterns, as they are created and dropped.
///
/// @threads one at a time
final class Discovery {
  private static final long RETRY_NANOS = 10_000_000_000L;

  /// Opens the flow of a table that has matched a pattern.
  interface Opener {
    Flow open(String table, String pattern);
  }

  /// Why matching tables could not be opened, by name. They are tried again.
  final Map<String, String> problems = new ConcurrentSkipListMap<>();

  private final Database database;
  private final List<String> patterns;
  private final Set<String> listed;
  private final Opener opener;
  private final Map<String, Flow> found = new HashMap<>();
  private @Nullable Catalog seen;
  private long tried;

  /// @param listed the [names][Shape#name] of the tables that have a flow of their own
  Discovery(Database database, List<String> patterns, Set<String> listed, Opener opener) {
    this.database = database;
    this.patterns = patterns;
    this.listed = listed;
    this.opener = opener;
  }

  /// Returns the flows after any changes of the schema.
  @SuppressWarnings("ReferenceEquality") // An unchanged catalog keeps its instance.
  List<Flow> update(List<Flow> flows) {
    if (patterns.isEmpty()) {
      return flows;
    }
    Schema schema;
    try (Session session = ToolSession.open(database)) {
      schema = session.schema();
    }
    if (schema.catalog() == seen
        && (problems.isEmpty() || System.nanoTime() - tried < RETRY_NANOS)) {
      return flows;
    }
    seen = schema.catalog();
    tried = System.nanoTime();
    Map<String, String> matching = matching(schema);
    List<Flow> next = new ArrayList<>(flows);
    for (Flow flow : List.copyOf(found.values())) {
      if (!matching.containsKey(flow.name)) {
        found.remove(flow.name);
        next.remove(flow);
        flow.close();
      }
    }
    problems.keySet().retainAll(matching.keySet());
    matching.keySet().removeAll(found.keySet());
    matching.forEach((name, pattern) -> {
      try {
        Flow flow = opener.open(name, pattern);
        found.put(name, flow);
        next.add(flow);
        problems.remove(name);
      } catch (SqlException e) {
        if (!e.reason().equals(problems.put(name, e.reason()))) {
          Sender.LOG.log(
              System.Logger.Level.WARNING, "sync is waiting for " + name + ": " + e.reason());
        }
      }
    });
    return next;
  }

  /// Returns the first pattern of each table. Partitions and the source of a roll-up stand for what
  /// is built on them.
  private Map<String, String> matching(Schema schema) {
    Map<String, String> matching = new TreeMap<>();
    for (String text : patterns) {
      TablePattern pattern = requireNonNull(TablePattern.parse(text));
      for (Table table : schema.tables()) {
        String namespace = schema.schemaName(table);
        if (pattern.matches(namespace, table.name())
            && schema.entry(table.id()).kind() == EntryKind.TABLE
            && !table.isPartitioned()
            && RollUp.of(table) == null) {
          matching.putIfAbsent(Shape.name(namespace, table.name()), text);
        }
      }
    }
    matching.keySet().removeAll(listed);
    return matching;
  }
}
