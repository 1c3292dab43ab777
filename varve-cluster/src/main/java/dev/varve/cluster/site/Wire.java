package dev.varve.cluster.site;

import dev.varve.cluster.storage.EntryCodec;
import dev.varve.kv.Change;
import dev.varve.kv.UsageException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.zip.Deflater;
import java.util.zip.InflaterInputStream;
import tools.jackson.databind.json.JsonMapper;

/// Encodes the records that sites store and exchange, and compresses chunks of changes.
final class Wire {
  private static final byte VERSION = 1;

  private Wire() {}

  static byte[] encode(Object value) {
    byte[] json = JsonMapper.shared().writeValueAsBytes(value);
    return ByteBuffer.allocate(1 + json.length).put(VERSION).put(json).array();
  }

  static <T> T decode(byte[] bytes, Class<T> type) {
    if (bytes[0] != VERSION) {
      throw new UsageException("a newer version of Varve wrote a site record; upgrade this node");
    }
    return JsonMapper.shared().readValue(bytes, 1, bytes.length - 1, type);
  }

  /// Joins two fields, so that [#first] and [#rest] can separate them.
  static byte[] join(byte[] first, byte[] rest) {
    return ByteBuffer.allocate(Integer.BYTES + first.length + rest.length)
        .putInt(first.length)
        .put(first)
        .put(rest)
        .array();
  }

  static byte[] first(byte[] joined) {
    return Arrays.copyOfRange(joined, Integer.BYTES, restOffset(joined));
  }

  static byte[] rest(byte[] joined) {
    return Arrays.copyOfRange(joined, restOffset(joined), joined.length);
  }

  private static int restOffset(byte[] joined) {
    return Integer.BYTES
        + Objects.checkIndex(ByteBuffer.wrap(joined).getInt(), joined.length - Integer.BYTES + 1);
  }

  /// Returns no bytes for no changes.
  static byte[] compress(List<Change> changes) {
    if (changes.isEmpty()) {
      return new byte[0];
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (Deflater deflater = new Deflater(Deflater.BEST_SPEED)) {
      deflater.setInput(EntryCodec.encode(changes));
      deflater.finish();
      byte[] buffer = new byte[8192];
      while (!deflater.finished()) {
        out.write(buffer, 0, deflater.deflate(buffer));
      }
    }
    return out.toByteArray();
  }

  static List<Change> expand(byte[] chunk) {
    if (chunk.length == 0) {
      return List.of();
    }
    try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(chunk))) {
      return EntryCodec.decode(ByteBuffer.wrap(in.readAllBytes()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
