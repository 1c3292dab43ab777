package dev.varve.junit;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The running tests and test classes that share a template.
///
/// @threads safe
final class Scopes {
  final Template template;
  private final IdBlocks ids = new IdBlocks();

  /// In order of start.
  private final Map<Object, Scope> running = new LinkedHashMap<>();

  Scopes(Template template) {
    this.template = template;
  }

  synchronized Scope start(Object key, @Nullable Scope parent) {
    Scope scope = new Scope(template, parent);
    running.put(key, scope);
    return scope;
  }

  synchronized @Nullable Scope find(Object key) {
    return running.get(key);
  }

  void end(Object key) {
    Scope scope;
    synchronized (this) {
      scope = running.remove(key);
    }
    if (scope != null) {
      scope.close(ids);
    }
  }

  synchronized List<Scope> innermost() {
    List<Scope> innermost = new ArrayList<>(running.values());
    running.values().forEach(scope -> innermost.remove(scope.parent));
    return innermost;
  }

  /// Returns the database of this thread's test, or of the only one.
  TestDatabase current() {
    List<Scope> innermost = innermost();
    for (Scope scope : innermost.reversed()) {
      if (scope.thread == Thread.currentThread() || innermost.size() == 1) {
        return scope.database();
      }
    }
    throw new IllegalStateException(
        innermost.isEmpty()
            ? "no test of this extension is running; register it with @RegisterExtension"
            : "several tests are running; pass the test's TestDatabase to this thread");
  }

  /// Returns the URL of the current database, for an object that outlives the test.
  String sharedUrl() {
    TestDatabase database = current();
    ids.enter(database, innermost().size() > 1);
    return database.jdbcUrl();
  }
}
