package dev.varve.kv;

import java.util.List;
import java.util.Locale;

/// Options of the BTREE engine.
///
/// @param order the maximum entries per leaf and children per inner node (`order`, 3 to 1000,
///   default 64). Larger leaves need fewer inner nodes and compress better, but each cache miss
///   reads, and each change writes, a whole leaf
/// @param adaptiveOrder whether the order of new nodes adapts (`adaptive-order`, default false).
///   Every 10,000 changes it grows by a fifth if leaves are over 85 % full, or shrinks by a fifth
///   if they are under 35 % full
/// @param fill the target percentage of live data in the heap file (`fill`, 50 to 100, default 90).
///   Below it, flushes defragment and truncate the file at the cost of extra writes. Space for the
///   next flush is kept until writes pause for half a second
/// @param warmUp the leaves preloaded on open (`warm-up`, default `none`)
public record BtreeOptions(int order, boolean adaptiveOrder, int fill, WarmUp warmUp) {
  static final List<String> NAMES = List.of("order", "adaptive-order", "fill", "warm-up");

  private static final int ORDER_MIN = 3;
  private static final int ORDER_MAX = 1000;
  private static final int FILL_MIN = 50;
  private static final int FILL_MAX = 100;

  /// Selects the leaves loaded in the background when the store opens.
  public enum WarmUp {
    /// None: leaves are loaded on demand.
    NONE,
    /// The most recently written leaves, until half of the memory budget is used.
    RECENT,
    /// All leaves in key order, until the memory budget is used.
    FULL
  }

  /// The default options.
  public static final BtreeOptions DEFAULTS = new BtreeOptions(64, false, 90, WarmUp.NONE);

  /// @throws UsageException if a value is outside its limits
  public BtreeOptions {
    if (order < ORDER_MIN || order > ORDER_MAX) {
      throw new UsageException(
          "'order' must be from " + ORDER_MIN + " to " + ORDER_MAX + ", not " + order);
    }
    if (fill < FILL_MIN || fill > FILL_MAX) {
      throw new UsageException(
          "'fill' must be from " + FILL_MIN + " to " + FILL_MAX + " percent, not " + fill);
    }
  }

  /// Returns a copy with the given [#order].
  public BtreeOptions withOrder(int value) {
    return new BtreeOptions(value, adaptiveOrder, fill, warmUp);
  }

  /// Returns a copy with the given [#adaptiveOrder].
  public BtreeOptions withAdaptiveOrder(boolean value) {
    return new BtreeOptions(order, value, fill, warmUp);
  }

  /// Returns a copy with the given [#fill].
  public BtreeOptions withFill(int value) {
    return new BtreeOptions(order, adaptiveOrder, value, warmUp);
  }

  /// Returns a copy with the given [#warmUp].
  public BtreeOptions withWarmUp(WarmUp value) {
    return new BtreeOptions(order, adaptiveOrder, fill, value);
  }

  /** With the option of one of [#NAMES]. */
  BtreeOptions with(String name, String value) {
    return switch (name) {
      case "order" -> withOrder(OptionText.integer(name, value));
      case "adaptive-order" -> withAdaptiveOrder(OptionText.bool(name, value));
      case "fill" -> withFill(OptionText.integer(name, value));
      case "warm-up" -> withWarmUp(OptionText.enumValue(WarmUp.class, name, value));
      default -> throw new IllegalArgumentException(name);
    };
  }

  String toText() {
    return "order="
        + order
        + "\nadaptive-order="
        + adaptiveOrder
        + "\nfill="
        + fill
        + "\nwarm-up="
        + warmUp.name().toLowerCase(Locale.ROOT)
        + "\n";
  }
}
