package dev.varve.junit;

import org.jspecify.annotations.Nullable;

/// A running test or test class. Its database is cloned on first use from the nearest enclosing
/// scope that has one, or else from the template.
///
/// @threads safe
final class Scope {
  final Thread thread = Thread.currentThread();
  final @Nullable Scope parent;

  private final Template template;
  private @Nullable TestDatabase database;
  private boolean closed;

  Scope(Template template, @Nullable Scope parent) {
    this.template = template;
    this.parent = parent;
  }

  synchronized TestDatabase database() {
    if (closed) {
      throw new IllegalStateException("the test has ended");
    }
    if (database == null) {
      database = nearest().openClone();
    }
    return database;
  }

  private synchronized TestDatabase nearest() {
    return database != null ? database : parent != null ? parent.nearest() : template.get();
  }

  synchronized void close(IdBlocks ids) {
    closed = true;
    if (database != null) {
      try {
        ids.leave(database);
      } finally {
        database.close();
      }
    }
  }
}
