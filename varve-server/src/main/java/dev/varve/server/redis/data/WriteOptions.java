package dev.varve.server.redis.data;

import static dev.varve.server.reply.CommandException.syntax;

import dev.varve.server.command.Args;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The conditions and expiry of `SET` and its relatives. An option may repeat, but excludes its
/// alternatives.
final class WriteOptions {
  static final String EXPIRY = "[EX seconds|PX millis|EXAT time|PXAT time-millis|";

  // The options that each command has besides the expiry times.
  static final Set<String> SET =
      Set.of("nx", "xx", "ifeq", "ifne", "ifdeq", "ifdne", "get", "keepttl");
  static final Set<String> MSETEX = Set.of("nx", "xx", "keepttl");
  static final Set<String> HSETEX = Set.of("nx", "xx", "fnx", "fxx", "keepttl");
  static final Set<String> GETEX = Set.of("persist");

  private final Args args;
  private String condition = "";
  private String fieldCondition = "";
  private String expiry = "";
  private int timeAt;
  private int expectedAt;
  private boolean get;

  /// Parses the arguments from `start` up to, but excluding, `end`.
  WriteOptions(Args args, int start, int end, Set<String> known) {
    this.args = args;
    for (int i = start; i < end; i++) {
      String word = args.word(i);
      boolean allowed = known.contains(word);
      switch (word) {
        case "nx", "xx" -> condition = choose(condition, word, allowed);
        case "fnx", "fxx" -> fieldCondition = choose(fieldCondition, word, allowed);
        case "ifeq", "ifne", "ifdeq", "ifdne" -> {
          condition = choose(condition, word, allowed && expectedAt == 0 && i + 1 < end);
          expectedAt = ++i;
        }
        case "get" -> get = !choose("", word, allowed).isEmpty();
        case "keepttl", "persist" -> expiry = choose(expiry, word, allowed);
        case "ex", "px", "exat", "pxat" -> {
          timeAt = ++i;
          expiry = choose(expiry, word, timeAt < end);
        }
        default -> throw syntax();
      }
    }
  }

  private static String choose(String previous, String word, boolean allowed) {
    if (!allowed || !(previous.isEmpty() || previous.equals(word))) {
      throw syntax();
    }
    return word;
  }

  boolean returnsOld() {
    return get;
  }

  boolean allowsKey(boolean exists) {
    return !condition.equals(exists ? "nx" : "xx");
  }

  boolean testsFields() {
    return !fieldCondition.isEmpty();
  }

  boolean allowsField(boolean exists) {
    return !fieldCondition.equals(exists ? "fnx" : "fxx");
  }

  @Nullable Comparison comparison() {
    return expectedAt == 0 ? null : new Comparison(condition, args.get(expectedAt));
  }

  boolean keepsTime() {
    return expiry.equals("keepttl");
  }

  boolean persists() {
    return expiry.equals("persist");
  }

  boolean hasTime() {
    return timeAt != 0;
  }

  /// Returns the expiry time, whose argument must be at least `min`, or 0 if none is given.
  long time(long min, long now) {
    return timeAt == 0
        ? 0
        : Expiry.valueOf(expiry.toUpperCase(Locale.ROOT)).parse(args, timeAt, min, now);
  }
}
