package dev.varve.server.stats;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.server.command.Fields;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;

/// The CPU time and resident memory of this process, from `/proc`. Other systems report neither.
public final class ProcessUsage {
  /// Linux counts CPU time in hundredths of a second on all platforms that Java runs on.
  private static final int TICK_DIGITS = 2;

  // Positions in /proc/self/stat, counted after the program's name.
  private static final int USER_TICKS = 11;
  private static final int SYSTEM_TICKS = 12;

  private static final OptionalLong SYSTEM_BYTES = bytes("meminfo", "MemTotal");

  private ProcessUsage() {}

  private static String read(String file) {
    try {
      return Files.readString(Path.of("/proc", file), ISO_8859_1);
    } catch (IOException e) {
      return "";
    }
  }

  /// Returns the `CPU` section of `INFO`.
  public static Fields cpu() {
    String stat = read("self/stat");
    String[] numbers = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
    return numbers.length <= SYSTEM_TICKS
        ? new Fields()
        : new Fields()
            .put("used_cpu_sys", seconds(numbers[SYSTEM_TICKS]))
            .put("used_cpu_user", seconds(numbers[USER_TICKS]));
  }

  private static String seconds(String ticks) {
    return BigDecimal.valueOf(Long.parseLong(ticks), TICK_DIGITS).setScale(6).toPlainString();
  }

  public static OptionalLong residentBytes() {
    return bytes("self/status", "VmRSS");
  }

  public static OptionalLong systemBytes() {
    return SYSTEM_BYTES;
  }

  private static OptionalLong bytes(String file, String name) {
    String text = read(file);
    int start = text.indexOf(name + ":");
    int end = text.indexOf(" kB", start);
    return start < 0 || end < 0
        ? OptionalLong.empty()
        : OptionalLong.of(
            1024 * Long.parseLong(text.substring(start + name.length() + 1, end).strip()));
  }
}
