package dev.varve.sync.device;

import static java.util.Objects.requireNonNull;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import javax.net.SocketFactory;
import org.jspecify.annotations.Nullable;

/// Gives the PostgreSQL driver sockets that keep to a bandwidth limit. It is public only because
/// the driver creates it by name.
public final class PacedSockets extends SocketFactory {
  static final Map<String, Pace> OPEN = new ConcurrentHashMap<>();

  private final Pace pace;

  /// Called by the driver with the id of an open link.
  public PacedSockets(String id) {
    pace = requireNonNull(OPEN.get(id));
  }

  /// The limit and the current socket of one link.
  public static final class Pace {
    private static final int CHUNK_MAX = 16 << 10;

    private final long bytesPerSecond;
    private final boolean countsReads;
    private final int chunk;
    private long nextNanos = System.nanoTime();
    private volatile @Nullable Socket socket;
    private volatile boolean closed;

    /// When the running write began, or 0.
    private volatile long writingSince;

    /// @param bytesPerSecond 0 for no limit
    /// @param countsReads whether the limit covers both directions
    public Pace(long bytesPerSecond, boolean countsReads) {
      this.bytesPerSecond = bytesPerSecond;
      this.countsReads = countsReads && bytesPerSecond > 0;
      chunk = bytesPerSecond == 0 ? CHUNK_MAX : Math.clamp(bytesPerSecond / 10, 1, CHUNK_MAX);
    }

    private void await(int count) {
      if (bytesPerSecond > 0 && count > 0) {
        // Idle time earns one chunk at most.
        long cost = count * 1_000_000_000L / bytesPerSecond;
        long earliest = System.nanoTime() - cost;
        nextNanos = (nextNanos - earliest < 0 ? earliest : nextNanos) + cost;
        while (nextNanos - System.nanoTime() > 0) {
          LockSupport.parkNanos(nextNanos - System.nanoTime());
        }
      }
    }

    private InputStream paced(InputStream source) {
      return new FilterInputStream(source) {
        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
          int count = in.read(bytes, offset, Math.min(length, chunk));
          await(count);
          return count;
        }
      };
    }

    private void write(OutputStream out, byte[] bytes, int offset, int length) throws IOException {
      for (int done = 0; done < length; done += chunk) {
        int count = Math.min(chunk, length - done);
        await(count);
        writingSince = System.nanoTime() | 1;
        try {
          out.write(bytes, offset + done, count);
        } finally {
          writingSince = 0;
        }
      }
    }

    /// Sockets have no timeout for writes, so this closes one that has taken nothing for too long.
    void abortIfStalled(long nanos) {
      long since = writingSince;
      if (since != 0 && System.nanoTime() - since > nanos) {
        abort();
      }
    }

    void abort() {
      Socket current = socket;
      try {
        if (current != null) {
          current.close();
        }
      } catch (IOException _) {
        // Its user gets an error either way.
      }
    }

    void close() {
      closed = true;
      abort();
    }
  }

  @Override
  public Socket createSocket() throws IOException {
    Socket socket =
        new Socket() {
          @Override
          public InputStream getInputStream() throws IOException {
            return pace.countsReads ? pace.paced(super.getInputStream()) : super.getInputStream();
          }

          @Override
          public OutputStream getOutputStream() throws IOException {
            return new FilterOutputStream(super.getOutputStream()) {
              @Override
              public void write(byte[] bytes, int offset, int length) throws IOException {
                pace.write(out, bytes, offset, length);
              }
            };
          }
        };
    pace.socket = socket;
    if (pace.closed) {
      socket.close();
    }
    return socket;
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    throw unused();
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    throw unused();
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort)
      throws IOException {
    throw unused();
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
      throws IOException {
    throw unused();
  }

  private static SocketException unused() {
    return new SocketException("the driver connects its sockets itself");
  }
}
