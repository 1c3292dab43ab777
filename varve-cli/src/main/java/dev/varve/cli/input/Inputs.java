package dev.varve.cli.input;

import dev.varve.zstd.ZstdStream;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/// Opens files, pipes and compressed streams.
public final class Inputs {
  private static final byte[] GZIP_MAGIC = {0x1f, (byte) 0x8b};
  private static final int BUFFER_BYTES = 1 << 16;

  private Inputs() {}

  /// Opens a file or a pipe. A channel's stream would try to seek in a pipe.
  public static InputStream open(Path path) throws IOException {
    return Files.isRegularFile(path)
        ? Files.newInputStream(path)
        : new FileInputStream(path.toFile());
  }

  /// Returns a stream that can be peeked at.
  public static BufferedInputStream buffer(InputStream in) {
    return new BufferedInputStream(in, BUFFER_BYTES);
  }

  /// Returns a buffered stream that decompresses `in` if it is gzip or Zstandard. The latter has
  /// the default limit of an [Expansion], and holds native memory until the result is closed.
  public static BufferedInputStream decompress(InputStream in) throws IOException {
    CountingInput packed = new CountingInput(in, _ -> {});
    BufferedInputStream buffered = buffer(packed);
    if (!isCompressed(buffered)) {
      return buffered;
    }
    return buffer(
        isGzip(buffered)
            ? expand(buffered)
            : new Expansion(packed::count, null).guard(expand(buffered)));
  }

  /// Returns whether the stream starts like gzip or Zstandard, without consuming it.
  public static boolean isCompressed(BufferedInputStream in) throws IOException {
    return isGzip(in) || HexFormat.of().formatHex(peek(in, 4)).matches("28b52ffd|5.2a4d18");
  }

  /// Decompresses a stream for which [#isCompressed] holds.
  public static InputStream expand(BufferedInputStream in) throws IOException {
    if (!isGzip(in)) {
      return new ZstdStream(in);
    }
    try {
      return new Gzip(in);
    } catch (EOFException | ZipException e) {
      throw corrupt(e);
    }
  }

  /// Returns whether the stream starts with the gzip magic number, without consuming it.
  public static boolean isGzip(BufferedInputStream in) throws IOException {
    return Arrays.equals(peek(in, GZIP_MAGIC.length), GZIP_MAGIC);
  }

  /// Returns whether the stream starts with UTF-8 that is not plain ASCII, without consuming it.
  /// Text in another encoding is rarely valid UTF-8.
  public static boolean looksLikeUtf8(BufferedInputStream in) throws IOException {
    ByteBuffer head = ByteBuffer.wrap(peek(in, BUFFER_BYTES));
    CharBuffer text = CharBuffer.allocate(BUFFER_BYTES);
    return !StandardCharsets.UTF_8.newDecoder().decode(head, text, false).isError()
        && text.position() < head.position()
        && text.get(0) != '\uFEFF';
  }

  /// Returns up to `count` bytes without consuming them.
  public static byte[] peek(BufferedInputStream in, int count) throws IOException {
    in.mark(count);
    byte[] head = in.readNBytes(count);
    in.reset();
    return head;
  }

  private static IOException corrupt(IOException cause) {
    return new IOException("the gzip data is truncated or corrupt", cause);
  }

  /// Replaces the JDK's error messages, some of which are empty.
  private static final class Gzip extends GZIPInputStream {
    Gzip(InputStream in) throws IOException {
      super(in, BUFFER_BYTES);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      try {
        return super.read(bytes, offset, length);
      } catch (EOFException | ZipException e) {
        throw corrupt(e);
      }
    }
  }
}
