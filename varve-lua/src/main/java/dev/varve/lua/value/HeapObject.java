package dev.varve.lua.value;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Something that the [Meter] counts.
public abstract class HeapObject {
  /// The last census that reached this object.
  int mark;

  /// Returns the estimated size, without the heap objects that this one refers to.
  protected abstract long heapBytes();

  protected void visitReferences(Consumer<@Nullable Object> visitor) {}
}
