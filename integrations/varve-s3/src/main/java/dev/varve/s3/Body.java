package dev.varve.s3;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.utils.Md5Utils;

/// The body of a request. It is held in small blocks, which suit a small heap, and can be sent
/// again.
final class Body {
  private static final int BLOCK_BYTES = 64 << 10;

  private final List<byte[]> blocks = new ArrayList<>();
  private int size;

  static Body of(byte[] bytes) {
    Body body = new Body();
    body.add(bytes, 0, bytes.length);
    return body;
  }

  int size() {
    return size;
  }

  void clear() {
    size = 0;
  }

  void add(byte[] bytes, int offset, int length) {
    for (int done = 0; done < length; ) {
      if (size / BLOCK_BYTES == blocks.size()) {
        blocks.add(new byte[BLOCK_BYTES]);
      }
      int piece = Math.min(length - done, BLOCK_BYTES - size % BLOCK_BYTES);
      System.arraycopy(
          bytes, offset + done, blocks.get(size / BLOCK_BYTES), size % BLOCK_BYTES, piece);
      size += piece;
      done += piece;
    }
  }

  InputStream open() {
    List<InputStream> streams = new ArrayList<>();
    for (int start = 0; start < size; start += BLOCK_BYTES) {
      streams.add(
          new ByteArrayInputStream(
              blocks.get(start / BLOCK_BYTES), 0, Math.min(BLOCK_BYTES, size - start)));
    }
    return new SequenceInputStream(Collections.enumeration(streams));
  }

  String md5() throws IOException {
    return Md5Utils.md5AsBase64(open());
  }

  RequestBody content() {
    return RequestBody.fromContentProvider(this::open, size, "application/octet-stream");
  }
}
