package dev.varve.mcap.file;

import dev.varve.zstd.ZstdCodec;
import dev.varve.zstd.ZstdStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Locale;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4FrameInputStream;
import net.jpountz.lz4.LZ4FrameOutputStream;
import net.jpountz.xxhash.XXHashFactory;

/// The compressions of MCAP's chunks. ROS 1 bags use the same LZ4 frames.
public enum ChunkCompression {
  /// Writes without native code.
  LZ4 {
    @Override
    byte[] compress(byte[] records) throws IOException {
      ByteArrayOutputStream packed = new ByteArrayOutputStream();
      try (OutputStream out =
          new LZ4FrameOutputStream(
              packed,
              LZ4FrameOutputStream.BLOCKSIZE.SIZE_64KB,
              -1,
              LZ4Factory.safeInstance().fastCompressor(),
              XXHashFactory.safeInstance().hash32(),
              LZ4FrameOutputStream.FLG.Bits.BLOCK_INDEPENDENCE)) {
        out.write(records);
      }
      return packed.toByteArray();
    }

    @Override
    InputStream decoder(InputStream packed) throws IOException {
      return new LZ4FrameInputStream(
          packed,
          LZ4Factory.safeInstance().safeDecompressor(),
          XXHashFactory.safeInstance().hash32());
    }
  },

  /// Writes smaller files with a native library. The JVM warns about that, unless it runs with
  /// `--enable-native-access`.
  ZSTD {
    @Override
    byte[] compress(byte[] records) {
      ZstdCodec codec = new ZstdCodec();
      byte[] packed = new byte[codec.compressedSizeMax(records.length)];
      return Arrays.copyOf(packed, codec.compress(records, 0, records.length, packed, 0));
    }

    @Override
    InputStream decoder(InputStream packed) throws IOException {
      return new ZstdStream(packed);
    }

    // A whole chunk is its own window, so it needs no stream and has no limit on the window.
    @Override
    ByteBuffer expand(byte[] source, byte[] target, boolean cutOff) throws IOException {
      if (cutOff) {
        return super.expand(source, target, true);
      }
      if (!new ZstdCodec().decompress(source, 0, source.length, target, 0, target.length)) {
        throw new IOException("its zstd data is corrupt");
      }
      return ByteBuffer.wrap(target);
    }
  };

  /// A read that fails loses its output, so the reads of a cut-off chunk are short.
  private static final int CUT_OFF_READ_BYTES = 512;

  /// Returns the name that a file has for this compression.
  String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  abstract byte[] compress(byte[] records) throws IOException;

  abstract InputStream decoder(InputStream packed) throws IOException;

  /// Decompresses a chunk into `target`, and returns the filled part.
  ///
  /// @param cutOff whether to accept the complete blocks of data that does not end properly
  ByteBuffer expand(byte[] source, byte[] target, boolean cutOff) throws IOException {
    int step = cutOff ? CUT_OFF_READ_BYTES : target.length;
    int done = 0;
    try (InputStream in = decoder(new ByteArrayInputStream(source))) {
      for (int count = 0; count >= 0 && done < target.length; done += Math.max(0, count)) {
        count = in.read(target, done, Math.min(step, target.length - done));
      }
      // This read also verifies the frame's checksum.
      if (in.read() >= 0) {
        throw new IOException("it is longer than its stated size");
      }
    } catch (IOException e) {
      if (!cutOff || String.valueOf(e.getMessage()).contains("checksum")) {
        throw new IOException("its " + label() + " data is corrupt", e);
      }
    }
    return ByteBuffer.wrap(target, 0, done);
  }
}
