package dev.varve.bench.against;

import com.sun.management.ThreadMXBean;
import dev.varve.kv.Store;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/// What this process has used since its start, on Linux.
///
/// @param nanos the CPU time of all threads except the JIT compilers
/// @param allocated the bytes of all heap allocations
/// @param written the store's write volume. The kernel's count depends on the size of its cache's
///   pages.
record Usage(long nanos, long allocated, long written) {
  /// The compilers' threads must not end.
  static final String JVM_OPTION = "-XX:-UseDynamicNumberOfCompilerThreads";

  /// @param isClient whether to leave out the calling thread
  static Usage measure(Store store, boolean isClient) throws IOException {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long nanos = ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
    return new Usage(
        nanos - compilerNanos() - (isClient ? threads.getCurrentThreadCpuTime() : 0),
        threads.getTotalThreadAllocatedBytes()
            - (isClient ? threads.getCurrentThreadAllocatedBytes() : 0),
        store.writeVolume().bytes());
  }

  private static long compilerNanos() throws IOException {
    long nanos = 0;
    try (Stream<Path> tasks = Files.list(Path.of("/proc/self/task"))) {
      for (Path task : tasks.filter(Usage::isCompiler).toList()) {
        nanos += Long.parseLong(Files.readString(task.resolve("schedstat")).split(" ", 2)[0]);
      }
    }
    return nanos;
  }

  private static boolean isCompiler(Path task) {
    try {
      return Files.readString(task.resolve("comm")).contains(" Compiler");
    } catch (IOException _) {
      // The thread has ended.
      return false;
    }
  }

  static Usage parse(String line) {
    long[] numbers = Stream.of(line.split(" ")).mapToLong(Long::parseLong).toArray();
    return new Usage(numbers[0], numbers[1], numbers[2]);
  }

  String line() {
    return nanos + " " + allocated + " " + written;
  }
}
