package dev.varve.sql.wire.local;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketImpl;
import java.util.function.Supplier;

/// A connected socket whose other end is a session in this process. It uses no resource of the
/// operating system, so its options other than the timeout only keep their values.
public final class LocalSocket extends Socket {
  private static final int BUFFER_BYTES = 8192;

  private final Exchange exchange;
  private volatile int timeoutMillis;
  private volatile int sendBytes = BUFFER_BYTES;
  private volatile int receiveBytes = BUFFER_BYTES;
  private volatile boolean noDelay;
  private volatile boolean keepAlive;

  /// Creates a socket that opens its database at the login.
  ///
  /// @param usesCaller whether statements may run on the client's thread
  public LocalSocket(Supplier<Lease> opener, boolean usesCaller) throws SocketException {
    super((SocketImpl) null);
    exchange = new Exchange(opener, usesCaller);
  }

  @Override
  public InputStream getInputStream() {
    return new InputStream() {
      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
      }

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        return length == 0 ? 0 : exchange.read(bytes, offset, length, timeoutMillis);
      }

      @Override
      public int available() {
        return exchange.available();
      }
    };
  }

  @Override
  public OutputStream getOutputStream() {
    return new OutputStream() {
      @Override
      public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        exchange.write(bytes, offset, length);
      }
    };
  }

  @Override
  public void close() {
    exchange.close();
  }

  @Override
  public boolean isClosed() {
    return exchange.isClosed();
  }

  @Override
  public boolean isConnected() {
    return true;
  }

  @Override
  public void bind(SocketAddress address) throws SocketException {
    throw new SocketException("a connection within the process has no address");
  }

  @Override
  public void setSoTimeout(int millis) {
    timeoutMillis = millis;
  }

  @Override
  public int getSoTimeout() {
    return timeoutMillis;
  }

  @Override
  public void setTcpNoDelay(boolean on) {
    noDelay = on;
  }

  @Override
  public boolean getTcpNoDelay() {
    return noDelay;
  }

  @Override
  public void setKeepAlive(boolean on) {
    keepAlive = on;
  }

  @Override
  public boolean getKeepAlive() {
    return keepAlive;
  }

  @Override
  public void setSendBufferSize(int size) {
    sendBytes = size;
  }

  @Override
  public int getSendBufferSize() {
    return sendBytes;
  }

  @Override
  public void setReceiveBufferSize(int size) {
    receiveBytes = size;
  }

  @Override
  public int getReceiveBufferSize() {
    return receiveBytes;
  }

  @Override
  public String toString() {
    return "LocalSocket";
  }
}
