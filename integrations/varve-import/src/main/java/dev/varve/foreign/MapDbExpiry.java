package dev.varve.foreign;

import dev.varve.kv.StoreIoException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.mapdb.DB;
import org.mapdb.DBMaker;
import org.mapdb.HTreeMap;

/// Reads the expiring maps of a MapDB file without their expired entries. MapDB reveals those only
/// by removing them, so that happens in a temporary copy, which is made when it is first needed.
///
/// @threads one at a time
final class MapDbExpiry implements AutoCloseable {
  private final Path source;
  private final Map<String, HTreeMap<?, ?>> maps = new HashMap<>();
  private @Nullable Path directory;
  private @Nullable DB copy;

  MapDbExpiry(Path source) {
    this.source = source;
  }

  /// Returns a hash map as of the first call with its name.
  HTreeMap<?, ?> withoutExpired(String name) {
    return maps.computeIfAbsent(
        name,
        _ -> {
          HTreeMap<?, ?> map = copy().get(name);
          map.expireEvict();
          return map;
        });
  }

  private DB copy() {
    if (copy == null) {
      try {
        directory = directory == null ? Files.createTempDirectory("varve-mapdb-") : directory;
        Path file = directory.resolve("copy");
        try (OutputStream out = Files.newOutputStream(file)) {
          Files.copy(source, out);
        }
        copy = DBMaker.fileDB(file.toFile()).fileChannelEnable().make();
      } catch (IOException e) {
        throw new StoreIoException(
            "finding the expired entries of "
                + source
                + " needs a copy of it in the temporary directory",
            e);
      }
    }
    return copy;
  }

  @Override
  public void close() {
    if (copy != null) {
      copy.close();
    }
    if (directory != null) {
      try {
        Files.deleteIfExists(directory.resolve("copy"));
        Files.deleteIfExists(directory);
      } catch (IOException e) {
        throw new StoreIoException("cannot remove " + directory, e);
      }
    }
  }
}
