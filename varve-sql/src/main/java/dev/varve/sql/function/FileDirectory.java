package dev.varve.sql.function;

import dev.varve.Locations;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.UsageException;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Values;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The files that `read_csv` and `read_parquet` may read. By default that is any file of the
/// process; a server restricts it to one directory, or to none.
///
/// @threads safe
public final class FileDirectory {
  private static final int FILES_MAX = 100_000;
  private static final Pattern WILDCARD = Pattern.compile("[*?\\[]");

  /// Null while unrestricted, and empty if nothing may be read.
  private volatile @Nullable List<Path> roots;

  FileDirectory() {}

  /// Allows only the files below a directory, from which relative paths then start. Null allows
  /// none.
  public void restrict(@Nullable Path directory) {
    roots = directory == null ? List.of() : List.of(directory.toAbsolutePath().normalize());
  }

  /// A file, with the name by which a statement knows it.
  public record Found(String name, Path path) {}

  /// Returns the files that match any of the patterns, those of each pattern sorted by name. Throws
  /// if a pattern matches none, or leads outside the directory.
  public List<Found> find(List<String> patterns, Runnable cancellation) {
    List<Path> allowed = roots;
    if (allowed != null && allowed.isEmpty()) {
      throw denied("reading files is turned off; a server needs the setting sql-files-dir");
    }
    List<Found> all = new ArrayList<>();
    for (String pattern : patterns) {

      try {
        all.addAll(
            new Search(
                    allowed == null ? null : allowed.getFirst(),
                    pattern,
                    cancellation,
                    FILES_MAX - all.size())
                .run());
      } catch (UsageException e) {
        throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, String.valueOf(e.getMessage()), e);
      } catch (IOException
          | StoreIoException
          | DirectoryIteratorException
          | IllegalArgumentException e) {
        throw new SqlException(
            SqlState.IO_ERROR, "cannot search for " + Values.describe(pattern) + ": " + e, e);
      }
    }
    return all;
  }

  private static SqlException denied(String reason) {
    return new SqlException(SqlState.INSUFFICIENT_PRIVILEGE, "permission denied: " + reason);
  }

  /// Expands one pattern, a name at a time, so that no directory outside the root is listed.
  private record Search(@Nullable Path root, String pattern, Runnable cancellation, int limit) {
    List<Found> run() throws IOException {
      // Not every platform accepts wildcards in a path, so the part before them is parsed alone.
      Matcher wildcard = WILDCARD.matcher(pattern);
      int split =
          wildcard.find()
              ? 1
                  + Math.max(
                      pattern.lastIndexOf('/', wildcard.start()),
                      pattern.lastIndexOf(File.separatorChar, wildcard.start()))
              : pattern.length();
      Path start = start(pattern.substring(0, split));
      List<String> rest =
          Stream.of(pattern.substring(split).replace(File.separatorChar, '/').split("/", -1))
              .filter(name -> !name.isEmpty())
              .toList();
      if (root != null
          && (!root.resolve(start).normalize().startsWith(root) || rest.contains(".."))) {
        throw outside();
      }
      Map<String, Found> found = new TreeMap<>();
      Path name = root == null ? start : start.normalize();
      Path path = root == null ? name.toAbsolutePath() : root.resolve(name);
      // Object storage has no links.
      Path realRoot =
          root == null || Locations.isRemote(root) || !Files.exists(root)
              ? root
              : root.toRealPath();
      expand(name, path, realRoot, rest, found);
      if (found.isEmpty()) {
        throw new SqlException(SqlState.IO_ERROR, "no file matches " + Values.describe(pattern));
      }
      return List.copyOf(found.values());
    }

    /// A path below the root has the root's file system, and so its credentials.
    private Path start(String text) {
      if (root == null) {
        return Locations.parse(text);
      }
      if (!Locations.isUrl(text)) {
        return root.getFileSystem().getPath(text);
      }
      String top = String.valueOf(root.getRoot());
      if (!text.startsWith(top)) {
        var _ = Locations.parse(text); // An unknown scheme has an error of its own.
        throw outside();
      }
      return root.getFileSystem().getPath("/", text.substring(top.length()));
    }

    /// @param path as its listing has returned it, which in object storage saves a look-up
    private void expand(
        Path name, Path path, @Nullable Path realRoot, List<String> rest, Map<String, Found> found)
        throws IOException {
      cancellation.run();
      Path real;
      try {
        real = path.toRealPath();
      } catch (IOException e) {
        if (Locations.isRemote(path) && !(e instanceof NoSuchFileException)) {
          throw e;
        }
        return;
      }
      if (rest.isEmpty() ? !Files.isRegularFile(real) : !Files.isDirectory(real)) {
        return;
      }
      if (realRoot != null && !real.startsWith(realRoot)) {
        throw outside();
      }
      if (rest.isEmpty()) {
        found.put(name.toString(), new Found(name.toString(), real));
        if (found.size() > limit) {
          throw new SqlException(
              SqlState.PROGRAM_LIMIT_EXCEEDED, "a call can read at most " + FILES_MAX + " files");
        }
        return;
      }
      boolean deep = rest.getFirst().equals("**");
      List<String> after = deep && rest.size() == 1 ? List.of("*") : rest.subList(1, rest.size());
      if (deep) {
        expand(name, real, realRoot, after, found);
      }
      try (DirectoryStream<Path> children =
          Files.newDirectoryStream(real, deep ? "*" : rest.getFirst())) {
        for (Path child : children) {
          // As in a shell, a pattern can still ask for a hidden file by its dot.
          if ((!Locations.isClutter(child) || rest.getFirst().startsWith("."))
              && (!deep || Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS))) {
            expand(name.resolve(child.getFileName()), child, realRoot, deep ? rest : after, found);
          }
        }
      }
    }

    private SqlException outside() {
      return denied(Values.describe(pattern) + " leads outside the directory of readable files");
    }
  }
}
