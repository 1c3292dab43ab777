package dev.varve.foreign;

import java.util.Arrays;
import java.util.List;

/// Notices when an ordered source does not sort its keys as unsigned bytes.
final class KeyOrder {
  private byte[] previous = {};
  private boolean differs;

  /// @param differs whether the source declares another order
  KeyOrder(boolean differs) {
    this.differs = differs;
  }

  void restart() {
    previous = new byte[0];
  }

  void next(byte[] key) {
    differs |= Arrays.compareUnsigned(previous, key) > 0;
    previous = key;
  }

  List<String> warnings() {
    return differs
        ? List.of("key order changes: Varve sorts keys as unsigned bytes, and the source does not")
        : List.of();
  }
}
