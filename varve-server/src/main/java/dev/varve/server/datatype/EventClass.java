package dev.varve.server.datatype;

import java.util.Arrays;

/// A class of keyspace events, which `notify-keyspace-events` selects by its letter.
public enum EventClass {
  GENERIC('g'),
  STRING('$'),
  LIST('l'),
  SET('s'),
  HASH('h'),
  ZSET('z'),
  EXPIRED('x'),
  EVICTED('e'),
  STREAM('t'),
  MODULE('d'),
  NEW('n'),
  KEY_MISS('m');

  private final char letter;

  EventClass(char letter) {
    this.letter = letter;
  }

  public char letter() {
    return letter;
  }

  /// Returns the class of a letter that [#letter] returned.
  public static EventClass of(int letter) {
    return Arrays.stream(values()).filter(each -> each.letter == letter).findFirst().orElseThrow();
  }
}
