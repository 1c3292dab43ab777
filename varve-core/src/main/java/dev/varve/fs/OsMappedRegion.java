package dev.varve.fs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;

/// A file mapped by the operating system.
///
/// @threads safe
final class OsMappedRegion implements MappedRegion {
  private final Platform platform;

  private final StoreFile file;
  private final Path path;
  private final Arena arena;
  private final MemorySegment segment;

  OsMappedRegion(StoreFile file, Arena arena, MemorySegment segment, Platform platform) {
    this.platform = platform;
    this.file = file;
    this.path = file.path();
    this.arena = arena;
    this.segment = segment;
  }

  @Override
  public MemorySegment segment() {
    return segment;
  }

  @Override
  public void force(long from, long to) throws IOException {
    writeBack(from, to);
    if (platform == Platform.MACOS) {
      file.sync(SyncMode.DATA);
    }
  }

  private void writeBack(long from, long to) throws IOException {
    try {
      segment.asSlice(from, to - from).force();
    } catch (UncheckedIOException e) {
      throw new IOException("cannot force " + path + " from " + from + " to " + to, e.getCause());
    }
  }

  @Override
  public void forceAndClose(long from, long to) throws IOException {
    if (platform != Platform.UNIX) {
      writeBack(from, to);
    }
    // While pages are mapped the system takes each one from every processor before it writes it:
    // that costs more than to write it, and disturbs whoever runs there.
    close();
    file.sync(SyncMode.DATA);
  }

  @Override
  public void close() {
    if (arena.scope().isAlive()) {
      arena.close();
    }
  }
}
