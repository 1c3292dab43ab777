package dev.varve.server.socket;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketImpl;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A connected Unix domain socket for code that takes a [Socket]. The JDK offers only a channel.
///
/// It has streams, addresses, a read timeout, and the methods that close it. The address of both
/// ends is an unresolved [InetSocketAddress] whose host is the socket's path.
public final class UnixSocket extends Socket {
  private final SocketChannel channel;
  private final InetSocketAddress address;
  private final InputStream input;
  private final OutputStream output;
  private volatile int timeoutMillis;

  /// Takes ownership of a blocking channel.
  public UnixSocket(SocketChannel channel, InetSocketAddress address) throws IOException {
    super((SocketImpl) null);
    this.channel = channel;
    this.address = address;
    input = new TimedInput(Channels.newInputStream(channel));
    output = Channels.newOutputStream(channel);
  }

  /// Connects to a server's socket.
  public static UnixSocket open(Path file) throws IOException {
    return new UnixSocket(
        SocketChannel.open(UnixDomainSocketAddress.of(file)),
        InetSocketAddress.createUnresolved(file.toString(), 0));
  }

  @Override
  public InputStream getInputStream() {
    return input;
  }

  @Override
  public OutputStream getOutputStream() {
    return output;
  }

  @Override
  public SocketAddress getRemoteSocketAddress() {
    return address;
  }

  @Override
  public SocketAddress getLocalSocketAddress() {
    return address;
  }

  /// Unlike with TCP, a read that times out closes the socket.
  @Override
  public void setSoTimeout(int millis) {
    timeoutMillis = millis;
  }

  @Override
  public int getSoTimeout() {
    return timeoutMillis;
  }

  @Override
  public int getSendBufferSize() throws SocketException {
    try {
      return channel.getOption(StandardSocketOptions.SO_SNDBUF);
    } catch (IOException e) {
      throw new SocketException(e);
    }
  }

  @Override
  public boolean isConnected() {
    return true;
  }

  /// Does nothing, since no write is delayed.
  @Override
  public void setTcpNoDelay(boolean on) {}

  /// Does nothing, since the operating system reports the end of a peer.
  @Override
  public void setKeepAlive(boolean on) {}

  @Override
  public void shutdownInput() throws IOException {
    channel.shutdownInput();
  }

  @Override
  public void shutdownOutput() throws IOException {
    channel.shutdownOutput();
  }

  @Override
  public boolean isClosed() {
    return !channel.isOpen();
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }

  @Override
  public String toString() {
    return address.getHostString();
  }

  private final class TimedInput extends FilterInputStream {
    TimedInput(InputStream in) {
      super(in);
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      if (timeoutMillis == 0) {
        return in.read(bytes, offset, length);
      }
      CompletableFuture<Boolean> expired = new CompletableFuture<>();
      var _ =
          expired
              .completeOnTimeout(true, timeoutMillis, TimeUnit.MILLISECONDS)
              .thenAccept(this::closeIf);
      try {
        return in.read(bytes, offset, length);
      } catch (IOException e) {
        throw expired.isDone() ? new SocketTimeoutException("Read timed out") : e;
      } finally {
        expired.complete(false);
      }
    }

    private void closeIf(boolean expired) {
      try {
        if (expired) {
          channel.close();
        }
      } catch (IOException _) {
        // The read fails either way.
      }
    }
  }
}
