package dev.varve.s3;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// What a bucket's service has shown of conditional writes. Where it cannot be relied on,
/// [ConditionalWrite] checks the condition itself just before the write.
///
/// @threads safe
final class Conditions {
  /// The writes, of which a service can support any.
  enum Write {
    /// A `PUT` with `If-None-Match`.
    CREATE,
    /// A `PUT` with `If-Match`.
    REPLACE,
    /// The completion of an upload in parts, with `If-None-Match`.
    COMPLETE
  }

  enum Support {
    UNKNOWN,
    ENFORCED,
    /// The service rejects or ignores the header.
    MISSING
  }

  private final Map<Write, Support> known = new ConcurrentHashMap<>();
  private volatile boolean bareTags;

  Support of(Write write) {
    return known.getOrDefault(write, Support.UNKNOWN);
  }

  /// Returns whether a lock can rely on the service alone.
  boolean areEnforced() {
    return of(Write.CREATE) == Support.ENFORCED && of(Write.REPLACE) == Support.ENFORCED;
  }

  /// Missing support is final.
  void note(Write write, Support support) {
    known.merge(write, support, (old, _) -> old == Support.MISSING ? old : support);
  }

  /// Returns the value of a write's header, or null if it gets none.
  @Nullable String header(Write write, @Nullable String tag) {
    return of(write) == Support.MISSING ? null : tag == null ? "*" : bareTags ? bare(tag) : tag;
  }

  /// Takes the next form of `If-Match`, after the service has rejected the right tag in this one.
  void rejected(String header) {
    if (header.contains("\"")) {
      bareTags = true;
    } else {
      note(Write.REPLACE, Support.MISSING);
    }
  }

  /// Listings and replies can differ in their quotes, and a proxy can mark a tag as weak.
  static boolean isSame(@Nullable String tag, @Nullable String other) {
    return tag == null ? other == null : other != null && bare(tag).equals(bare(other));
  }

  private static String bare(String tag) {
    return tag.replaceAll("^W/|\"", "");
  }
}
