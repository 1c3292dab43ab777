package dev.varve.cli.command;

import picocli.CommandLine.IVersionProvider;

/// The versions of the command and of the Java that runs it.
public final class VersionText implements IVersionProvider {
  /// The version of the command.
  public static String version() {
    String version = VersionText.class.getPackage().getImplementationVersion();
    return version == null ? "0.2.0-SNAPSHOT" : version;
  }

  /// The version of Java.
  public static String java() {
    return System.getProperty("java.vendor.version", System.getProperty("java.version"));
  }

  @Override
  public String[] getVersion() {
    return new String[] {"varve " + version() + " on " + java()};
  }
}
