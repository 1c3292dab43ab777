package dev.varve.mcap;

import dev.varve.kv.ProgressListener;
import dev.varve.kv.UsageException;
import dev.varve.mcap.file.Compressed;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/// A file's content: the file itself, or a temporary copy if it is compressed with Zstandard.
record Unpacked(Path path, boolean temporary) implements Closeable {
  private static final long BYTES_MIN = 256L << 20;
  private static final int RATIO_MAX = 200;

  static Unpacked of(Path file, ProgressListener listener) throws IOException {
    if (!Compressed.isZstd(RecordingFormat.start(file))) {
      return new Unpacked(file, false);
    }
    long limit = Math.max(BYTES_MIN, RATIO_MAX * Files.size(file));
    Ticker ticker = new Ticker(listener, "unpacking", "bytes", -1);
    Unpacked copy = new Unpacked(Files.createTempFile("varve-recording", ""), true);
    try (InputStream packed = Files.newInputStream(file);
        InputStream in = Compressed.expand(packed);
        OutputStream out = Files.newOutputStream(copy.path)) {
      byte[] buffer = new byte[1 << 16];
      long done = 0;
      for (int count; (count = in.read(buffer)) >= 0; ) {
        if ((done += count) > limit) {
          throw new UsageException(
              file + " expands to more than " + (limit >> 20) + " MiB; unpack it first");
        }
        out.write(buffer, 0, count);
        ticker.tick(done);
      }
      return copy;
    } catch (IOException | RuntimeException e) {
      copy.close();
      throw e;
    }
  }

  @Override
  public void close() throws IOException {
    if (temporary) {
      Files.deleteIfExists(path);
    }
  }
}
