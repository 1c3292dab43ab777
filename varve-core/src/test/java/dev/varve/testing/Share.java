package dev.varve.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/// The number that chooses which of many cases run. It is a checksum of the files below each `src`
/// directory, so one tree always runs the same cases, and each change runs others.
public final class Share {
  private static Long ofSources;

  private Share() {}

  /// Prints the number, for the scripts in `.ci`.
  public static void main(String[] arguments) {
    System.out.println(number());
  }

  /// Returns the property `varve.share`, or else the checksum of this checkout.
  static synchronized long number() {
    Long chosen = Long.getLong("varve.share");
    if (chosen != null) {
      return chosen;
    }
    if (ofSources == null) {
      ofSources = checksum(checkout());
    }
    return ofSources;
  }

  private static Path checkout() {
    for (Path each = Path.of("").toAbsolutePath(); each != null; each = each.getParent()) {
      if (Files.isDirectory(each.resolve(".mvn"))) {
        return each;
      }
    }
    throw new IllegalStateException("run the tests in a checkout, or set -Dvarve.share=N");
  }

  static long checksum(Path checkout) {
    CRC32C checksum = new CRC32C();
    try {
      add(checkout, false, checksum);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return checksum.getValue();
  }

  private static void add(Path directory, boolean isSource, CRC32C checksum) throws IOException {
    try (Stream<Path> listing = Files.list(directory)) {
      for (Path each : listing.sorted(Comparator.comparing(Path::toString)).toList()) {
        String name = each.getFileName().toString();
        if (name.startsWith(".")) {
          continue;
        }
        if (!Files.isDirectory(each)) {
          if (isSource) {
            checksum.update(name.getBytes(UTF_8));
            checksum.update(Files.readAllBytes(each));
          }
        } else if (!name.matches("target|node_modules|__pycache__")) {
          add(each, isSource || name.equals("src"), checksum);
        }
      }
    }
  }
}
