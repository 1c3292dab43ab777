package dev.varve.store.transfer;

import dev.varve.format.FileImage;
import dev.varve.format.FileImage.Change;
import dev.varve.format.FileImageReader;
import dev.varve.format.HistoryFile;
import dev.varve.format.NewDirectory;
import dev.varve.format.StoreFileName;
import dev.varve.fs.FileSystem;
import dev.varve.fs.NoSpaceException;
import dev.varve.fs.StoreFile;
import dev.varve.fs.SyncMode;
import dev.varve.kv.CheckpointReport;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.Progress;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.StoreIoException;
import dev.varve.store.commit.StoreCore;
import dev.varve.store.state.Catalog;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CancellationException;

/// Makes another store of an open one, as of one commit, in a directory of its own.
///
/// The catalog comes last, and makes a store of the files: before that nothing opens there.
///
/// @threads one at a time; readers, writers and flushes go on
public final class StoreCheckpoint implements StoreImage.Target {
  private static final int COPY_BYTES = 1 << 20;

  private final StoreCore store;
  private final FileSystem fs;
  private final NewDirectory to;
  private final ProgressListener listener;
  private final long begun;
  private final byte[] buffer = new byte[COPY_BYTES];

  /** Until the file system refuses to. */
  private boolean linking = true;

  private long total;
  private long done;
  private long linked;
  private int files;

  public StoreCheckpoint(StoreCore store, Path to, ProgressListener listener) {
    this.store = store;
    this.fs = store.fileSystem();
    this.to = new NewDirectory(fs, to, "a checkpoint");
    this.listener = listener;
    this.begun = store.clock().nanos();
  }

  public CheckpointReport run() {
    StoreImage.requireFiles(store);
    try {
      to.begin();
      try {
        Catalog catalog = StoreImage.copy(store, this);
        to.add(HistoryFile.NAME);
        HistoryFile.write(fs, to.path(), store.history().fork(catalog.catalogThrough()));
        to.sync();
        to.add(StoreFileName.CATALOG);
        catalog.write(fs, to.path());
        return new CheckpointReport(catalog.catalogThrough(), files + 2, total, linked, elapsed());
      } catch (Throwable failure) {
        to.undo(failure);
        throw failure;
      }
    } catch (NoSpaceException e) {
      throw new DiskFullException(
          "the disk of "
              + to
              + " is full: no checkpoint was created. Free disk space and try again",
          e);
    } catch (IOException e) {
      throw new StoreIoException(
          "no checkpoint of " + store.directory() + " can be made in " + to, e);
    }
  }

  @Override
  public void begin(long bytes) {
    total = bytes;
  }

  @Override
  public void add(FileImage file) throws IOException {
    files++;
    report();
    if (!link(file)) {
      copy(file);
    }
  }

  /** Gives a file that never changes another name, if the file system can. */
  private boolean link(FileImage file) throws IOException {
    if (!linking || file.change() != Change.NEVER) {
      return false;
    }
    try {
      fs.link(store.directory().resolve(file.name()), to.path().resolve(file.name()));
    } catch (NoSpaceException | NoSuchFileException | FileAlreadyExistsException e) {
      throw e;
    } catch (IOException e) {
      // It has no links, or `to` is on another device.
      linking = false;
      return false;
    }
    to.add(file.name());
    linked += file.length();
    done += file.length();
    return true;
  }

  private void copy(FileImage image) throws IOException {
    try (FileImageReader source = new FileImageReader(fs, store.directory(), image);
        StoreFile target = to.create(image.name())) {
      for (int count = source.read(buffer); count > 0; count = source.read(buffer)) {
        long _ = target.append(MemorySegment.ofArray(buffer).asSlice(0, count));
        done += count;
        report();
      }
      target.sync(SyncMode.FULL);
    }
  }

  private Duration elapsed() {
    return Duration.ofNanos(store.clock().nanos() - begun);
  }

  private void report() {
    store.pipeline().requireOpen();
    if (!listener.onProgress(new Progress("checkpoint", "bytes", done, total, elapsed()))) {
      throw new CancellationException("the checkpoint of " + store.directory() + " was stopped");
    }
  }
}
