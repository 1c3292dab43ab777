package dev.varve.lua.vm;

import dev.varve.lua.value.HeapObject;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A variable that closures share.
final class Cell extends HeapObject {
  static final int BYTES = 48;

  @Nullable Object value;

  Cell(@Nullable Object value) {
    this.value = value;
  }

  @Override
  protected long heapBytes() {
    return BYTES;
  }

  @Override
  protected void visitReferences(Consumer<@Nullable Object> visitor) {
    visitor.accept(value);
  }
}
