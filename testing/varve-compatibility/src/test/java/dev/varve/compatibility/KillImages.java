package dev.varve.compatibility;

import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileOperation;
import dev.varve.fs.FileSystem;
import dev.varve.fs.OsFileSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/// Copies the files of a running site while its nodes wait, which is what a kill of all of them
/// leaves. It keeps a uniform sample of the states before a sync of a Raft log.
final class KillImages {
  private final Path site;
  private final Path target;
  private final Random random = new Random(Long.getLong("varve.seed", 0));
  private final Map<Integer, Path> sample = new TreeMap<>();
  private final int size;
  private int syncs;
  private boolean finished;

  KillImages(Path site, Path target, int size) {
    this.site = site;
    this.target = target;
    this.size = size;
  }

  /// Returns the file system on which the site must run.
  FileSystem files() {
    return new FaultFileSystem(OsFileSystem.INSTANCE, this::before);
  }

  private synchronized void before(FileOperation operation) {
    if (finished
        || operation.kind() != FileOperation.Kind.SYNC
        || !operation.path().getParent().endsWith("raft")) {
      return;
    }
    int slot = ++syncs <= size ? syncs - 1 : random.nextInt(syncs);
    if (slot < size) {
      Path image = target.resolve("image-" + syncs).resolve(site.getFileName());
      try {
        Release.copy(site, image);
        sample.put(slot, image);
      } catch (IOException | UncheckedIOException _) {
        // An operation that had begun has renamed or deleted a listed file.
      }
    }
  }

  /// Ends the sampling, and returns the copies.
  synchronized List<Path> finish() {
    finished = true;
    return List.copyOf(sample.values());
  }
}
