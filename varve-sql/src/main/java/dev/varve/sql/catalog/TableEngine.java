package dev.varve.sql.catalog;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import org.jspecify.annotations.NullMarked;

/// The engine that a table has asked for. The tables of each share a keyspace.
@NullMarked
public enum TableEngine {
  /// A B+Tree that becomes an LSM tree when it outgrows the memory.
  DEFAULT(4, "btree"),
  BTREE(16, "named-btree"),
  LSM(5, "lsm"),
  RBTREE(2, "rbtree");

  private final int code;
  private final String keyspace;

  TableEngine(int code, String keyspace) {
    this.code = code;
    this.keyspace = keyspace;
  }

  /// Returns the number that stands for it in stored records.
  public int code() {
    return code;
  }

  /// Returns the name of its keyspace in the SQL layer.
  public String keyspace() {
    return keyspace;
  }

  /// Returns whether all entries are in memory.
  public boolean isResident() {
    return this == RBTREE;
  }

  /// Returns the engine with a [#code].
  public static TableEngine ofCode(int code) {
    for (TableEngine engine : values()) {
      if (engine.code == code) {
        return engine;
      }
    }
    throw unknown(code);
  }

  /// Returns the engine with a [#keyspace], in any case.
  public static TableEngine ofKeyspace(String name) {
    for (TableEngine engine : values()) {
      if (engine.keyspace.equalsIgnoreCase(name)) {
        return engine;
      }
    }
    throw unknown(name);
  }

  private static SqlException unknown(Object engine) {
    return new SqlException(
        SqlState.FEATURE_NOT_SUPPORTED,
        "a table has the unknown engine " + engine + "; upgrade Varve");
  }
}
