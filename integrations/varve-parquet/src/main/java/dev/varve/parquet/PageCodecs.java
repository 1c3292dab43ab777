package dev.varve.parquet;

import dev.varve.zstd.ZstdCodec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.Set;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.parquet.bytes.BytesInput;
import org.apache.parquet.compression.CompressionCodecFactory;
import org.apache.parquet.hadoop.metadata.CompressionCodecName;
import org.brotli.dec.BrotliInputStream;

/// Compresses and decompresses pages. They are written with gzip, which every reader supports. Only
/// reading Zstandard loads a native library.
final class PageCodecs implements CompressionCodecFactory {
  static final Set<CompressionCodecName> READABLE =
      EnumSet.complementOf(EnumSet.of(CompressionCodecName.LZO));

  @Override
  public BytesInputCompressor getCompressor(CompressionCodecName name) {
    return new Compressor();
  }

  @Override
  public BytesInputDecompressor getDecompressor(CompressionCodecName name) {
    return new Decompressor(name);
  }

  @Override
  public void release() {}

  /// Returns a buffer with an array, which is the input's own if it has one.
  static ByteBuffer buffer(BytesInput input) throws IOException {
    ByteBuffer buffer = input.toInputStream().slice(Math.toIntExact(input.size()));
    return buffer.hasArray()
        ? buffer.slice()
        : ByteBuffer.allocate(buffer.remaining()).put(buffer).flip();
  }

  private static byte[] bytes(BytesInput input) throws IOException {
    byte[] bytes = new byte[Math.toIntExact(input.size())];
    input.toInputStream().readNBytes(bytes, 0, bytes.length);
    return bytes;
  }

  private static final class FastGzip extends GZIPOutputStream {
    FastGzip(OutputStream out) throws IOException {
      super(out, 1 << 14);
      def.setLevel(Deflater.BEST_SPEED);
    }
  }

  private record Compressor() implements BytesInputCompressor {
    @Override
    public BytesInput compress(BytesInput input) throws IOException {
      ByteArrayOutputStream target = new ByteArrayOutputStream();
      try (GZIPOutputStream out = new FastGzip(target)) {
        input.writeAllTo(out);
      }
      return BytesInput.from(target.toByteArray());
    }

    @Override
    public CompressionCodecName getCodecName() {
      return CompressionCodecName.GZIP;
    }

    @Override
    public void release() {}
  }

  private record Decompressor(CompressionCodecName codec) implements BytesInputDecompressor {
    @Override
    public BytesInput decompress(BytesInput input, int size) throws IOException {
      return codec == CompressionCodecName.UNCOMPRESSED
          ? input
          : BytesInput.from(decode(input, size));
    }

    @Override
    public void decompress(ByteBuffer input, int length, ByteBuffer output, int size)
        throws IOException {
      output.put(bytes(decompress(BytesInput.from(input.slice(input.position(), length)), size)));
    }

    private byte[] decode(BytesInput source, int size) throws IOException {
      ParquetRows.checkMemory("a page", size);
      byte[] target = new byte[size];
      if (size > 0 && decode(source, target) != size) {
        throw new IOException("a page does not decompress to its stated size");
      }
      return target;
    }

    private int decode(BytesInput input, byte[] target) throws IOException {
      if (codec == CompressionCodecName.SNAPPY) {
        ByteBuffer in = buffer(input);
        return Snappy.decode(in.array(), in.arrayOffset(), in.arrayOffset() + in.limit(), target);
      }
      byte[] source = bytes(input);
      return switch (codec) {
        case ZSTD -> zstd(source, target);
        case LZ4_RAW -> Lz4Pages.raw(source, target);
        case LZ4 -> Lz4Pages.legacy(source, target);
        case GZIP -> read(new GZIPInputStream(new ByteArrayInputStream(source)), target);
        case BROTLI -> read(new BrotliInputStream(new ByteArrayInputStream(source)), target);
        default -> throw new IOException(codec + " compression is not supported");
      };
    }

    private static int zstd(byte[] source, byte[] target) {
      boolean valid =
          new ZstdCodec().decompress(source, 0, source.length, target, 0, target.length);
      return valid ? target.length : -1;
    }

    private static int read(InputStream stream, byte[] target) throws IOException {
      try (stream) {
        int length = stream.readNBytes(target, 0, target.length);
        return stream.read() < 0 ? length : -1;
      }
    }

    @Override
    public void release() {}
  }
}
