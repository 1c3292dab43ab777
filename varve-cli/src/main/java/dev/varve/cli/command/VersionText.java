package dev.varve.cli.command;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.IVersionProvider;

/// The versions of the command and of the Java that runs it.
public final class VersionText implements IVersionProvider {
  /// The version of the command.
  public static String version() {
    String version = VersionText.class.getPackage().getImplementationVersion();
    return version == null ? "0.5.0-SNAPSHOT" : version;
  }

  /// Returns the commit that was built, with `-modified` if the sources differed, or `unknown`.
  public static String commit() {
    try (InputStream in = VersionText.class.getResourceAsStream("commit.txt")) {
      return in == null ? "unknown" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The version of Java.
  public static String java() {
    return System.getProperty("java.vendor.version", System.getProperty("java.version"));
  }

  @Override
  public String[] getVersion() {
    return new String[] {"varve " + version() + " on " + java() + " (commit " + commit() + ")"};
  }
}
