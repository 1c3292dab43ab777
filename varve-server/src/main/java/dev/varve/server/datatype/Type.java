package dev.varve.server.datatype;

import java.util.Locale;

/// The type of a key's value.
public enum Type {
  NONE(0),
  STRING(1),
  LIST(2),
  SET(3),
  ZSET(4),
  HASH(5),
  STREAM(6),
  JSON(7);

  private static final Type[] BY_CODE = values();

  final int code;

  Type(int code) {
    this.code = code;
  }

  static Type ofCode(int code) {
    return BY_CODE[code];
  }

  /// Returns the name that `TYPE` reports.
  public String label() {
    return this == JSON ? "ReJSON-RL" : name().toLowerCase(Locale.ROOT);
  }
}
