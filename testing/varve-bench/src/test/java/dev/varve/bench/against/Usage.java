package dev.varve.bench.against;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// What this process has used since its start, on Linux.
///
/// @param nanos the CPU time of all threads except the JIT compilers
/// @param allocated the bytes of all heap allocations
/// @param written the bytes of the file pages that it has made dirty
record Usage(long nanos, long allocated, long written) {
  /// The compilers' threads must not end, and the JVM must write no file of its own.
  static final List<String> JVM_OPTIONS =
      List.of("-XX:-UseDynamicNumberOfCompilerThreads", "-XX:-UsePerfData");

  /// @param isClient whether to leave out the calling thread
  static Usage measure(boolean isClient) throws IOException {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long nanos = ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
    String io = Files.readString(Path.of("/proc/self/io"));
    return new Usage(
        nanos - compilerNanos() - (isClient ? threads.getCurrentThreadCpuTime() : 0),
        threads.getTotalThreadAllocatedBytes()
            - (isClient ? threads.getCurrentThreadAllocatedBytes() : 0),
        Long.parseLong(io.replaceFirst("(?s).*\nwrite_bytes: (\\d+).*", "$1")));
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
