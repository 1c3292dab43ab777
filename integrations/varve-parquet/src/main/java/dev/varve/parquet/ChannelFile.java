package dev.varve.parquet;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.parquet.io.DelegatingSeekableInputStream;
import org.apache.parquet.io.InputFile;
import org.apache.parquet.io.SeekableInputStream;
import org.jspecify.annotations.Nullable;

/// A file of any file system. The library's own class reads only those of the default one.
///
/// Each seek costs a request in object storage. The end of the file, or all of a small one, is
/// therefore read once and kept.
///
/// @threads one at a time
final class ChannelFile implements InputFile {
  private static final int WHOLE_BYTES_MAX = 512 << 10;
  private static final int TAIL_BYTES = 64 << 10;

  private final Path path;
  private final long length;
  private final long tailStart;
  private byte @Nullable [] tail;

  ChannelFile(Path path) throws IOException {
    this.path = path;
    length = Files.size(path);
    tailStart = length <= WHOLE_BYTES_MAX ? 0 : length - TAIL_BYTES;
  }

  @Override
  public long getLength() {
    return length;
  }

  @Override
  public SeekableInputStream newStream() throws IOException {
    Input in = new Input(Files.newByteChannel(path));
    return new DelegatingSeekableInputStream(in) {
      @Override
      public long getPos() {
        return in.position;
      }

      @Override
      public void seek(long position) {
        in.position = position;
      }
    };
  }

  @Override
  public String toString() {
    return path.toString();
  }

  private final class Input extends InputStream {
    private final SeekableByteChannel channel;
    long position;

    Input(SeekableByteChannel channel) {
      this.channel = channel;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int wanted) throws IOException {
      int count;
      if (position < tailStart
          || (tail == null && channel.position() == position && tailStart > 0)) {
        count = channel.position(position).read(ByteBuffer.wrap(bytes, offset, wanted));
      } else {
        if (tail == null) {
          tail = new byte[(int) (length - tailStart)];
          ByteBuffer rest = ByteBuffer.wrap(tail);
          for (channel.position(tailStart); rest.hasRemaining(); ) {
            if (channel.read(rest) < 0) {
              tail = null;
              throw new IOException("the file has become shorter");
            }
          }
        }
        count = position >= length ? -1 : (int) Math.min(wanted, length - position);
        if (count > 0) {
          System.arraycopy(tail, (int) (position - tailStart), bytes, offset, count);
        }
      }
      position += Math.max(0, count);
      return count;
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
