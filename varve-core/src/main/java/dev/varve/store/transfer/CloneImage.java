package dev.varve.store.transfer;

import dev.varve.format.FileImage;
import dev.varve.format.FileImageReader;
import dev.varve.format.HistoryFile;
import dev.varve.format.StoreFileName;
import dev.varve.fs.FileSystem;
import dev.varve.fs.OpenMode;
import dev.varve.fs.StoreFile;
import dev.varve.kv.ProgressListener;
import dev.varve.log.LogHistory;
import dev.varve.store.commit.StoreCore;
import dev.varve.store.state.Catalog;
import dev.varve.store.state.KeyspaceState;
import dev.varve.store.state.Moments;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;

/// A checkpoint in memory that reads the engines' files of its source in place.
///
/// @threads one at a time
/// @lifetime until [#close], which must precede the source's; the source keeps the files until then
public final class CloneImage implements AutoCloseable {
  private static final int COPY_BYTES = 1 << 16;

  private final StoreCore source;
  private final StoreImage image;
  private final CloneFiles files = new CloneFiles();
  private final Path directory = Path.of("memory").toAbsolutePath().normalize();
  private final List<StoreFile> opened = new ArrayList<>();

  public CloneImage(StoreCore source) {
    this.source = source;
    image = new StoreImage(source);
  }

  /// Returns the directory of the checkpoint.
  public Path directory() {
    return directory;
  }

  /// Takes the checkpoint and returns its file system. The source is flushed first, so that there
  /// is no log to copy unless writers are active.
  ///
  /// @throws IOException if an I/O error occurs
  public FileSystem take() throws IOException {
    if (!source.isReadOnly()) {
      source.flusher().flush(ProgressListener.NONE);
    }
    files.createDirectories(directory);
    Catalog catalog = source.flusher().whileStill(this::addFiles);
    HistoryFile.write(files, directory, source.history().fork(catalog.catalogThrough()));
    catalog.write(files, directory);
    return files;
  }

  private Catalog addFiles(Catalog known) throws IOException {
    if (source.isEphemeral()) {
      flushEngines();
    }
    List<FileImage> all = new ArrayList<>();
    Catalog catalog = image.list(known, all);
    boolean needsLog = catalog.flushedThrough() < catalog.catalogThrough();
    for (FileImage file : all) {
      if (StoreFileName.parse(file.name()) instanceof StoreFileName.Segment) {
        if (needsLog) {
          // The source reuses its segments.
          copy(file);
        }
      } else if (file.tail().length > 0) {
        copy(file);
      } else {
        opened.add(
            source.fileSystem().open(source.directory().resolve(file.name()), OpenMode.READ));
        files.share(
            directory.resolve(file.name()), new CopyOnWriteFile(opened.getLast(), file.bytes()));
      }
    }
    return needsLog ? catalog : withoutLog(catalog);
  }

  /// The flush of a store in memory only discards its log, so the engines must be told to write.
  private void flushEngines() throws IOException {
    List<KeyspaceState> changed;
    Moments.Pin pin;
    source.pipeline().lockLanes();
    try {
      changed =
          source.keyspaceTable().all().stream()
              .filter(k -> k.changedAt() > k.flushedThrough() || k.engineState().length == 0)
              .toList();
      changed.forEach(keyspace -> keyspace.engine().prepareFlush());
      pin = source.moments().pinForJob();
    } finally {
      source.pipeline().unlockAll();
    }
    try (pin) {
      source.log().syncThrough(pin.sequence());
      for (KeyspaceState keyspace : changed) {
        try {
          keyspace.flushed(
              pin.sequence(), keyspace.engine().flush(pin.sequence(), ProgressListener.NONE));
        } catch (CancellationException e) {
          if (!keyspace.isDropped()) {
            throw e;
          }
        }
      }
    }
  }

  private void copy(FileImage file) throws IOException {
    byte[] buffer = new byte[(int) Math.min(COPY_BYTES, file.length())];
    try (FileImageReader in = new FileImageReader(source.fileSystem(), source.directory(), file);
        StoreFile out = files.create(directory.resolve(file.name()))) {
      out.preallocate(file.length());
      for (long at = 0; at < file.length(); at += buffer.length) {
        out.write(at, MemorySegment.ofArray(buffer).asSlice(0, in.read(buffer)));
      }
    }
  }

  private static Catalog withoutLog(Catalog catalog) {
    return new Catalog(
        catalog.store(),
        catalog.edition(),
        catalog.createdMillis(),
        catalog.catalogThrough(),
        catalog.durableThrough(),
        catalog.nextKeyspace(),
        0,
        LogHistory.Kept.ALL,
        catalog.options(),
        catalog.consumers(),
        List.of(),
        catalog.keyspaces());
  }

  @Override
  public void close() {
    for (StoreFile file : opened) {
      try {
        file.close();
      } catch (IOException _) {
        // It was only read, and the other files must still be released.
      }
    }
    image.release();
  }
}
