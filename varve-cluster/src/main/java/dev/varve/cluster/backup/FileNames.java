package dev.varve.cluster.backup;

import java.security.SecureRandom;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The names in a directory of cluster backups. Each has a random part, so that directories of
/// several nodes can be copied into one, and an abandoned backup never replaces a later one's file.
public final class FileNames {
  private static final Pattern NAME =
      Pattern.compile(
          "(?:cluster|shard-\\d{1,9})-(\\d{10})-[0-9a-f]{16}\\.(manifest|run|log|points)(-\\d{1,20}\\.tmp)?");

  private FileNames() {}

  /// Returns a new name for a backup's manifest.
  public static String manifest(long number) {
    return "cluster-" + unique(number) + ".manifest";
  }

  static String run(int shard, long number) {
    return "shard-" + shard + "-" + unique(number) + ".run";
  }

  /// Returns a new name for a shard's log after a backup.
  public static String log(int shard, long number) {
    return "shard-" + shard + "-" + unique(number) + ".log";
  }

  /// Returns a new name for the points after a backup.
  public static String points(long number) {
    return "shard-0-" + unique(number) + ".points";
  }

  private static String unique(long number) {
    return String.format(Locale.ROOT, "%010d-%016x", number, new SecureRandom().nextLong());
  }

  static boolean isValid(String name) {
    return NAME.matcher(name).matches();
  }

  static boolean isManifest(String name) {
    return isValid(name) && name.endsWith(".manifest");
  }

  static boolean isLog(String name) {
    return isValid(name) && name.endsWith(".log");
  }

  static boolean isPoints(String name) {
    return isValid(name) && name.endsWith(".points");
  }

  /// Includes a file that is being created, since an archive grows after its backup has ended.
  static boolean isOfArchive(String name) {
    return name.contains(".log") || name.contains(".points");
  }

  static boolean isRun(String name) {
    return isValid(name) && name.endsWith(".run");
  }

  /// Returns the number of the backup that wrote a file.
  static long number(String name) {
    Matcher parts = NAME.matcher(name);
    if (!parts.matches()) {
      throw new IllegalArgumentException("not a file of a backup: " + name);
    }
    return Long.parseLong(parts.group(1));
  }
}
