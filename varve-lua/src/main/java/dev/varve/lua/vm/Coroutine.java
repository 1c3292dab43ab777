package dev.varve.lua.vm;

import dev.varve.lua.compile.Op;
import dev.varve.lua.compile.Prototype;
import dev.varve.lua.value.HeapObject;
import dev.varve.lua.value.LuaError;
import dev.varve.lua.value.Meter;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A stack of Lua calls. The main program has one too.
public final class Coroutine extends HeapObject {
  /// What `coroutine.status` reports.
  public enum Status {
    SUSPENDED,
    RUNNING,
    NORMAL,
    DEAD
  }

  private static final int CALLS_MAX = 20_000;
  private static final int SLOT_BYTES = 24;
  private static final int FRAME_BYTES = 64;

  /// A loop copies this many values faster than `System.arraycopy`.
  private static final int FEW = 4;

  @Nullable Object[] stack = new Object[32];
  Frame[] frames = new Frame[4];
  int depth;

  /// The end of the last open list of values, or of the running builtin's arguments.
  int top;

  /// No slot from here on was written.
  int used;

  /// The number of calls from Java that are in progress. They cannot be suspended.
  int entries;

  Status status = Status.SUSPENDED;
  private final Meter meter;

  Coroutine(Meter meter) {
    this.meter = meter;
  }

  public Status status() {
    return status;
  }

  Frame frame() {
    return frames[depth - 1];
  }

  /// Returns the first slot that no active call uses.
  int free() {
    return depth == 0 ? top : Math.max(top, frame().base + frame().prototype.registers);
  }

  /// Makes the slots before `end` usable. This may replace the stack.
  void reserve(int end) {
    if (end > used) {
      if (end > stack.length) {
        int capacity = Math.max(end, 2 * stack.length);
        meter.allocate((long) SLOT_BYTES * (capacity - stack.length));
        stack = Arrays.copyOf(stack, capacity);
      }
      used = end;
    }
  }

  /// Starts a call of the closure at `slot`, which `count` arguments follow.
  Frame push(Closure closure, int slot, int count, int wanted) {
    Prototype prototype = closure.prototype;
    meter.settle();
    meter.step(prototype.code.length / Op.WORDS);
    if (depth == frames.length) {
      if (depth >= CALLS_MAX) {
        throw LuaError.of("stack overflow");
      }
      meter.allocate((long) FRAME_BYTES * depth);
      frames = Arrays.copyOf(frames, Math.min(2 * depth, CALLS_MAX));
    }
    int base = slot + 1;
    reserve(base + prototype.registers);
    if (frames[depth] == null) {
      frames[depth] = new Frame(prototype);
    }
    Frame frame = frames[depth];
    if (prototype.varargs && count > prototype.parameters) {
      meter.allocate((long) SLOT_BYTES * count);
      frame.varargs = Arrays.copyOfRange(stack, base + prototype.parameters, base + count);
    }
    for (int i = count; i < prototype.parameters; i++) {
      stack[base + i] = null;
    }
    frame.prototype = prototype;
    frame.base = base;
    frame.pc = -Op.WORDS;
    frame.wanted = wanted;
    frame.entry = false;
    frame.tail = false;
    depth++;
    return frame;
  }

  /// Ends all calls but the first `kept`.
  void unwind(int kept) {
    while (depth > kept) {
      frames[--depth].varargs = Frame.NO_VALUES;
    }
  }

  /// Copies `count` values to `slot`, cut or filled with nils to `wanted`.
  void place(@Nullable Object[] values, int from, int count, int slot, int wanted) {
    if (wanted == 1) {
      stack[slot] = count == 0 ? null : values[from];
      return;
    }
    int end = slot + (wanted == Op.ALL ? count : wanted);
    int copied = Math.min(count, end - slot);
    reserve(end);
    meter.scan(4L * copied);
    if (copied <= FEW && (values != stack || from >= slot + copied || slot >= from + copied)) {
      for (int i = 0; i < copied; i++) {
        stack[slot + i] = values[from + i];
      }
    } else {
      System.arraycopy(values, from, stack, slot, copied);
    }
    for (int i = slot + copied; i < end; i++) {
      stack[i] = null;
    }
    top = end;
  }

  /// Drops the values of finished calls, and the space of deep ones.
  void clear() {
    if (stack.length > 1024) {
      stack = new Object[32];
      frames = new Frame[4];
    } else {
      Arrays.fill(stack, 0, used, null);
    }
    used = 0;
  }

  @Override
  protected long heapBytes() {
    long bytes = 64 + (long) SLOT_BYTES * stack.length + (long) FRAME_BYTES * frames.length;
    for (int i = 0; i < depth; i++) {
      bytes += (long) SLOT_BYTES * frames[i].varargs.length;
    }
    return bytes;
  }

  @Override
  protected void visitReferences(Consumer<@Nullable Object> visitor) {
    Arrays.asList(stack).subList(0, used).forEach(visitor);
    for (int i = 0; i < depth; i++) {
      Arrays.asList(frames[i].varargs).forEach(visitor);
    }
  }
}
