package dev.varve.testing;

import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;

import java.nio.file.Files;
import java.nio.file.Path;

/// Finds the data sets that acceptance tests read from outside the repository.
public final class OutsideData {
  private OutsideData() {}

  /// Returns a path below the directory named by the property `varve.shared`. If the path does not
  /// exist, the calling test is skipped; with the environment variable `CI=true`, it fails.
  public static Path path(String first, String... more) {
    Path root = Path.of(System.getProperty("varve.shared", "../shared")).normalize();
    return require(root.resolve(first, more), "true".equals(System.getenv("CI")));
  }

  static Path require(Path path, boolean mandatory) {
    if (Files.exists(path)) {
      return path;
    }
    String message = "outside test data is missing: " + path + "; set -Dvarve.shared=DIR";
    return mandatory ? fail(message) : abort(message);
  }
}
