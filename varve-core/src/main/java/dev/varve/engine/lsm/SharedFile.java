package dev.varve.engine.lsm;

import dev.varve.base.Invariants;
import dev.varve.engine.lsm.sstable.SstableReader;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// An sstable or blob file that several [FileSet]s share, and that its first read may open.
///
/// @threads safe
/// @lifetime until its creator and each caller of [#share] have called [#release]
@NullMarked
final class SharedFile<R> {
  interface Opener<R> {
    R open() throws IOException;
  }

  interface Closer<R> {
    void close(R reader) throws IOException;
  }

  private final Opener<R> opener;
  private final Closer<R> closer;
  private final AtomicInteger sharers = new AtomicInteger(1);
  private volatile @Nullable R reader;

  SharedFile(Opener<R> opener, Closer<R> closer) {
    this.opener = opener;
    this.closer = closer;
  }

  /// Takes over a reference to an open sstable.
  static SharedFile<SstableReader> of(SstableReader open) {
    SharedFile<SstableReader> file = new SharedFile<>(() -> open, SstableReader::release);
    file.reader = open;
    return file;
  }

  /// Returns the reader. A failure to open the file is not remembered.
  R get() throws IOException {
    R known = reader;
    return known != null ? known : open();
  }

  private synchronized R open() throws IOException {
    R known = reader;
    if (known == null) {
      Invariants.require(sharers.get() > 0, "a file is shared while it is read");
      reader = known = opener.open();
    }
    return known;
  }

  /// Returns the reader, or null if nothing has read the file.
  @Nullable R ifOpen() {
    return reader;
  }

  SharedFile<R> share() {
    Invariants.require(sharers.getAndIncrement() > 0, "a released file is not shared again");
    return this;
  }

  void release() throws IOException {
    R open = sharers.decrementAndGet() == 0 ? reader : null;
    if (open != null) {
      closer.close(open);
    }
  }
}
