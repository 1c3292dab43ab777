package dev.varve;

import dev.varve.fs.Clutter;
import dev.varve.fs.FilesInUse;
import dev.varve.fs.ObjectStorage;
import dev.varve.fs.OsFileSystem;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Converts a user's text to a path, which can be in object storage, and applies the rules of
/// operating systems to such paths.
///
/// ```java
/// store.backup(Locations.parse("s3://bucket/backups"));
/// ```
///
/// @threads safe
public final class Locations {
  private static final Pattern URL = Pattern.compile("([A-Za-z][A-Za-z0-9+.-]+)://");

  private static final Set<Path> WARNED = ConcurrentHashMap.newKeySet();

  private Locations() {}

  /// Returns whether text begins like a URL.
  public static boolean isUrl(String text) {
    return URL.matcher(text).lookingAt();
  }

  /// Returns whether a path is in object storage.
  public static boolean isRemote(Path path) {
    return ObjectStorage.of(path) != null;
  }

  /// Returns whether a path names a file that systems leave in any directory; see [Clutter].
  public static boolean isClutter(Path path) {
    return Clutter.matches(path);
  }

  /// Like [#parse(String, Map)], with the settings of the environment.
  public static Path parse(String text) {
    return parse(text, Map.of());
  }

  /// Returns a local path, or with the module `varve-s3` that of `s3://BUCKET/KEY`.
  ///
  /// @param settings such as `s3-endpoint`; they override the environment
  /// @throws UsageException for any other URL, or an invalid setting
  public static Path parse(String text, Map<String, String> settings) {
    Matcher url = URL.matcher(text);
    if (!url.lookingAt() || existsLocally(text)) {
      return Path.of(text);
    }
    for (ObjectStorage.Provider provider :
        ServiceLoader.load(ObjectStorage.Provider.class, Locations.class.getClassLoader())) {
      if (provider.scheme().equalsIgnoreCase(url.group(1))) {
        try {
          return provider.path(text, settings);
        } catch (IllegalArgumentException e) {
          throw new UsageException(String.valueOf(e.getMessage()), e);
        }
      }
    }
    throw new UsageException(
        url.group(1).equalsIgnoreCase("s3")
            ? "s3:// needs the module dev.varve:varve-s3"
            : "a URL with "
                + url.group()
                + " is not supported; give a local path or s3://BUCKET/KEY");
  }

  /// Returns a local path.
  ///
  /// @throws UsageException for a URL
  public static Path local(String text) {
    Matcher url = URL.matcher(text);
    if (url.lookingAt() && !existsLocally(text)) {
      throw new UsageException(
          "a URL with " + url.group() + " is not supported here; give a local path");
    }
    return Path.of(text);
  }

  /// Renames a local file, and waits while another program has it open; see [FilesInUse].
  ///
  /// @throws IOException if it stays in use, or the change fails in another way
  public static void rename(Path from, Path to) throws IOException {
    FilesInUse.rename(OsFileSystem.INSTANCE, from, to);
  }

  /// Deletes a local file, and waits as [#rename] does.
  ///
  /// @throws IOException if it stays in use, or the change fails in another way
  public static void delete(Path file) throws IOException {
    FilesInUse.delete(OsFileSystem.INSTANCE, file);
  }

  /// A local path that is spelled like a URL stays in use while it exists, since it may hold data.
  private static boolean existsLocally(String url) {
    Path file;
    try {
      file = Path.of(url).toAbsolutePath();
    } catch (InvalidPathException _) {
      return false;
    }
    if (!OsFileSystem.INSTANCE.exists(file)) {
      return false;
    }
    if (WARNED.add(file)) {
      System.getLogger(Locations.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "Using the local path " + file + " and not the URL; move it away to change that");
    }
    return true;
  }
}
