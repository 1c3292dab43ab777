package dev.varve.rigs;

import java.io.FileInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/// What a writing process runs out of, again and again, while it writes: whatever its threads are
/// doing then fails with an [OutOfMemoryError], a [StackOverflowError] or an error of the system.
enum Hardship {
  /// Nothing.
  NONE,
  /// Memory for objects.
  HEAP,
  /// Memory outside the heap.
  DIRECT,
  /// Descriptors of files.
  DESCRIPTORS,
  /// Stacks: some writes begin where its thread's stack is all but used up.
  STACK;

  private static final int HEAP_MIB = 48;
  private static final int DESCRIPTORS_MAX = 96;
  private static final long BEGIN_NANOS = 200_000_000;
  private static final int CHUNK = 256 << 10;
  private static final int TAKEN_MAX = 1 << 18;
  private static final int FRAMES_LEFT_MAX = 100;

  /** More calls than any stack has room for. */
  private static final int DEEPEST = 1 << 30;

  /** Where all writes are at the end of the stack none is made. */
  private static final int DEEP_EVERY = 10;

  /// Which engine has the first round, so that few rounds of each still meet all of them.
  int firstEngine() {
    return switch (this) {
      case NONE -> 0;
      case HEAP -> 2;
      case DIRECT -> 4;
      case DESCRIPTORS -> 6;
      case STACK -> 8;
    };
  }

  /// How long a process lives at most before it is killed.
  int killMillisMax() {
    return this == NONE ? 300 : 1500;
  }

  /// The command that starts a virtual machine of which there is little.
  List<String> command(String java) {
    return switch (this) {
      case NONE, STACK -> List.of(java);
      case HEAP -> List.of(java, "-Xmx" + HEAP_MIB + "m", "-XX:+UseSerialGC");
      case DIRECT -> List.of(java, "-XX:MaxDirectMemorySize=4m");
      case DESCRIPTORS ->
          List.of("sh", "-c", "ulimit -n " + DESCRIPTORS_MAX + "; exec \"$0\" \"$@\"", java);
    };
  }

  /// Begins to take what there is, and gives it back, for ever.
  void begin(long seed) {
    if (this == HEAP || this == DIRECT || this == DESCRIPTORS) {
      Thread _ =
          Thread.ofPlatform().daemon().name("hog").start(() -> take(new SplittableRandom(seed)));
    }
  }

  private void take(SplittableRandom random) {
    // Until then classes are loaded, which a machine without memory or descriptors never gets.
    LockSupport.parkNanos(BEGIN_NANOS);
    List<Object> taken = new ArrayList<>(TAKEN_MAX);
    while (true) {
      try {
        takeAll(taken);
      } catch (IOException all) {
        // There are no more descriptors.
        Thread.onSpinWait();
      }
      // So long nobody else gets anything.
      LockSupport.parkNanos(random.nextInt(2_000_000));
      for (Object each : taken) {
        if (each instanceof FileInputStream file) {
          close(file);
        }
      }
      taken.clear();
      LockSupport.parkNanos(random.nextInt(8_000_000));
    }
  }

  /** Takes large pieces, then smaller ones, until there is no room for the smallest. */
  private void takeAll(List<Object> taken) throws IOException {
    for (int bytes = CHUNK; bytes > 0; bytes /= 8) {
      try {
        while (taken.size() < TAKEN_MAX) {
          taken.add(one(bytes));
        }
      } catch (OutOfMemoryError full) {
        // Now smaller ones.
        Thread.onSpinWait();
      }
    }
  }

  private Object one(int bytes) throws IOException {
    return switch (this) {
      case HEAP -> new byte[bytes];
      case DIRECT -> ByteBuffer.allocateDirect(bytes);
      default -> new FileInputStream("/dev/null");
    };
  }

  private static void close(FileInputStream file) {
    try {
      file.close();
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Returns an executor that runs one thread's tasks on that thread, some at the end of the stack.
  ///
  /// The first task has the whole stack. It initializes classes, and the JVM never uses a class
  /// again whose initializer has overflowed the stack.
  Executor executor(SplittableRandom random) {
    AtomicBoolean first = new AtomicBoolean(true);
    return work -> {
      if (first.getAndSet(false)) {
        work.run();
      } else {
        run(random, work);
      }
    };
  }

  /// Does work: as it is, or at the end of the stack.
  private void run(SplittableRandom random, Runnable work) {
    if (this == STACK && random.nextInt(DEEP_EVERY) == 0) {
      int calls = descend(Integer.MAX_VALUE, work) - random.nextInt(FRAMES_LEFT_MAX);
      int _ = descend(Math.max(1, calls), work);
    } else {
      work.run();
    }
  }

  /**
   * Does work so many calls deeper; or, if the stack has no room for them, answers for how many it
   * has.
   */
  private static int descend(int calls, Runnable work) {
    if (calls == 0) {
      work.run();
      return 0;
    }
    try {
      return descend(calls - 1, work) + 1;
    } catch (StackOverflowError end) {
      if (calls < DEEPEST) {
        throw end;
      }
      return 0;
    }
  }
}
