package dev.varve.robot;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;

/// Reads Linux's counters, and reports figures to the parent process.
final class Meters {
  private Meters() {}

  /// Returns the bytes written to the block device that holds `directory`, by any process.
  static long deviceBytes(Path directory) throws IOException {
    long device = (Long) Files.getAttribute(directory, "unix:dev");
    long major = device >> 8 & 0xfff;
    long minor = (device & 0xff) | (device >> 12 & 0xfff00);
    Path stat = Path.of("/sys/dev/block/" + major + ":" + minor + "/stat");
    if (!Files.exists(stat)) {
      throw new IOException(directory + " is on no block device; choose another with -Ddirectory");
    }
    return 512 * Long.parseLong(Files.readString(stat).trim().split("\\s+", -1)[6]);
  }

  /// Returns a size from this process's status, such as `VmRSS`, in MB.
  static double megabytes(String field) throws IOException {
    for (String line : Files.readAllLines(Path.of("/proc/self/status"))) {
      if (line.startsWith(field + ":")) {
        return Long.parseLong(line.substring(field.length() + 1, line.length() - 2).trim())
            * 1024
            / 1e6;
      }
    }
    throw new IOException("no " + field + " in /proc/self/status");
  }

  static void report(String name, double value) {
    System.out.println(name + "=" + value);
  }

  static void report(String name, long value) {
    System.out.println(name + "=" + value);
  }

  static void sleepUntil(long nanos) {
    for (long left; (left = nanos - System.nanoTime()) > 0; ) {
      LockSupport.parkNanos(left);
    }
  }
}
