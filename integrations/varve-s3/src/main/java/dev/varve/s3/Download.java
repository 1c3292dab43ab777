package dev.varve.s3;

import static java.util.Objects.requireNonNull;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.FileSystemException;
import java.util.NavigableMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/// Reads a file with ranged requests, and resumes after a broken connection. The ranges grow while
/// reading is sequential, and nothing is buffered.
///
/// @threads one at a time
final class Download implements SeekableByteChannel {
  private static final int RANGE_BYTES_MIN = 128 << 10;
  private static final int RANGE_BYTES_MAX = 32 << 20;

  private final Bucket bucket;
  private final NavigableMap<Long, Entry> pieces;
  private final boolean grows;
  private @Nullable ResponseInputStream<GetObjectResponse> range;
  private long rangeEnd;
  private long rangeBytes;
  private long position;
  private boolean open = true;

  /// @param pieces the objects by their offsets in the file
  /// @param grows whether a new version of an object only extends the old one
  Download(Bucket bucket, NavigableMap<Long, Entry> pieces, boolean grows) {
    this.bucket = bucket;
    this.pieces = pieces;
    this.grows = grows;
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    if (!open) {
      throw new ClosedChannelException();
    }
    long start = requireNonNull(pieces.floorKey(position));
    Entry piece = requireNonNull(pieces.get(start));
    long end =
        Math.min(
            start + piece.size(),
            Objects.requireNonNullElse(pieces.higherKey(start), Long.MAX_VALUE));
    if (position >= end) {
      return -1;
    }
    return !target.hasRemaining()
        ? 0
        : bucket.send(
            piece.key(),
            client -> {
              if (range == null) {
                rangeBytes =
                    Math.clamp(
                        Math.max(4 * rangeBytes, target.remaining()),
                        RANGE_BYTES_MIN,
                        RANGE_BYTES_MAX);
                rangeEnd = Math.min(end, position + rangeBytes);
                range = open(client, piece, position - start, rangeEnd - start, end - start);
              }
              return receive(range, target);
            });
  }

  /// Compares the tags itself, because services disagree on the form of `If-Match`.
  private ResponseInputStream<GetObjectResponse> open(
      S3Client client, Entry piece, long from, long to, long readable) throws IOException {
    ResponseInputStream<GetObjectResponse> in =
        client.getObject(get ->
            get.bucket(bucket.name()).key(piece.key()).range("bytes=" + from + "-" + (to - 1)));
    try {
      String tag = in.response().eTag();
      if (!grows && tag != null && !Conditions.isSame(piece.tag(), tag)) {
        throw new FileSystemException(
            bucket.url(piece.key()), null, "another writer has changed it");
      }
      // HTTP lets a server ignore the range.
      if (in.response().sdkHttpResponse().statusCode() == 200) {
        in.skipNBytes(from);
        rangeEnd += readable - to;
      }
      return in;
    } catch (IOException | RuntimeException e) {
      in.abort();
      throw e;
    }
  }

  private int receive(ResponseInputStream<GetObjectResponse> in, ByteBuffer target)
      throws IOException {
    int length = (int) Math.min(Math.min(target.remaining(), RANGE_BYTES_MIN), rangeEnd - position);
    byte[] bytes = target.hasArray() ? target.array() : new byte[length];
    int offset = target.hasArray() ? target.arrayOffset() + target.position() : 0;
    int count;
    try {
      count = in.read(bytes, offset, length);
      if (count < 0) {
        throw new EOFException("the reply ended early");
      }
    } catch (IOException | RuntimeException e) {
      range = null;
      in.abort();
      throw e;
    }
    target.put(bytes, offset, count);
    position += count;
    if (position == rangeEnd) {
      endRange();
    }
    return count;
  }

  /// Closing reads the rest of the range and keeps the connection; aborting drops both.
  private void endRange() {
    ResponseInputStream<GetObjectResponse> in = range;
    range = null;
    if (in != null) {
      try (in) {
        if (rangeEnd - position > RANGE_BYTES_MIN) {
          in.abort();
        }
      } catch (IOException _) {
        // The bytes are not needed.
      }
    }
  }

  @Override
  public long position() {
    return position;
  }

  @Override
  public SeekableByteChannel position(long wanted) {
    if (wanted < 0) {
      throw new IllegalArgumentException("negative position " + wanted);
    }
    if (wanted != position) {
      endRange();
      rangeBytes = 0;
      position = wanted;
    }
    return this;
  }

  @Override
  public long size() {
    return pieces.lastKey() + requireNonNull(pieces.lastEntry()).getValue().size();
  }

  @Override
  public int write(ByteBuffer source) {
    throw new NonWritableChannelException();
  }

  @Override
  public SeekableByteChannel truncate(long size) {
    throw new NonWritableChannelException();
  }

  @Override
  public boolean isOpen() {
    return open;
  }

  @Override
  public void close() {
    open = false;
    endRange();
  }
}
