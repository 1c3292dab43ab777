package dev.varve.server.forward;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketImpl;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The leader's end of a tunnel, for code that takes a [Socket]. It has only the streams and the
/// methods that close it. It buffers at most two chunks of input and one of output.
///
/// @threads safe
public final class ServedTunnel extends Socket {
  /// A call is answered after this long, since the transport would time it out later.
  private static final int CALL_TICKS = 4;

  private final byte[] opening;
  private final CompletableFuture<Boolean> abandoned = new CompletableFuture<>();
  private final InputStream input = new Input();
  private final OutputStream output = new Output();
  private volatile Runnable canceller = () -> {};

  private final Object lock = new Object();
  private final Queue<byte[]> inbound = new ArrayDeque<>();
  private ByteArrayOutputStream outbound = newAnswer();
  private int inboundAt;
  private boolean inputEnded;
  private boolean outputEnded;
  private @Nullable CompletableFuture<byte[]> sender;
  private @Nullable CompletableFuture<byte[]> receiver;
  private int senderTicks;
  private int receiverTicks;
  private int silentTicks;

  ServedTunnel(byte[] opening) throws SocketException {
    super((SocketImpl) null);
    this.opening = opening;
  }

  private static ByteArrayOutputStream newAnswer() {
    ByteArrayOutputStream answer = new ByteArrayOutputStream();
    answer.write(Message.OK);
    return answer;
  }

  /// Returns the bytes with which the tunnel was opened.
  public byte[] opening() {
    return opening;
  }

  /// Sets what cancels the running statement. It must not block.
  public void onCancel(Runnable action) {
    canceller = action;
  }

  /// Runs an action once the client or its node is gone. It must not block.
  public void onAbandon(Runnable action) {
    var _ = abandoned.thenRun(action);
  }

  void cancel() {
    canceller.run();
  }

  /// Closes the tunnel, and runs the actions of [#onAbandon].
  public void abandon() {
    close();
    abandoned.complete(true);
  }

  void keep() {
    synchronized (lock) {
      silentTicks = 0;
    }
  }

  /// Answers the calls that have waited long, and returns the ticks since the last `KEEP`.
  int tick() {
    synchronized (lock) {
      if (sender != null && ++senderTicks >= CALL_TICKS) {
        sender.complete(Message.answer(Message.FULL));
        sender = null;
      }
      if (receiver != null && ++receiverTicks >= CALL_TICKS) {
        receiver.complete(Message.answer(Message.OK));
        receiver = null;
      }
      return ++silentTicks;
    }
  }

  CompletableFuture<byte[]> send(byte[] chunk) {
    synchronized (lock) {
      if (chunk.length == 0) {
        inputEnded = true;
      } else if (!inputEnded) {
        inbound.add(chunk);
      }
      return awaitRoom();
    }
  }

  CompletableFuture<byte[]> awaitRoom() {
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    synchronized (lock) {
      sender = answer;
      senderTicks = 0;
      advance();
    }
    return answer;
  }

  CompletableFuture<byte[]> receive() {
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    synchronized (lock) {
      receiver = answer;
      receiverTicks = 0;
      advance();
    }
    return answer;
  }

  /// Answers the calls that need not wait, and wakes the streams.
  private void advance() {
    if (sender != null && (inbound.size() < 2 || inputEnded)) {
      sender.complete(Message.answer(Message.OK));
      sender = null;
    }
    if (receiver != null && (outbound.size() > 1 || outputEnded)) {
      receiver.complete(
          outbound.size() > 1 ? outbound.toByteArray() : Message.answer(Message.ENDED));
      receiver = null;
      outbound = newAnswer();
    }
    lock.notifyAll();
  }

  @SuppressWarnings("WaitNotInLoop") // The callers loop.
  private void await() throws InterruptedIOException {
    try {
      lock.wait();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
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
  public void setTcpNoDelay(boolean on) {}

  @Override
  public void setKeepAlive(boolean on) {}

  @Override
  public void shutdownInput() {
    synchronized (lock) {
      inputEnded = true;
      inbound.clear();
      advance();
    }
  }

  @Override
  public void shutdownOutput() {
    synchronized (lock) {
      outputEnded = true;
      advance();
    }
  }

  /// Ends both streams. The other node can still fetch what was written.
  @Override
  public void close() {
    shutdownInput();
    shutdownOutput();
  }

  @Override
  public String toString() {
    return "tunnel";
  }

  private final class Input extends InputStream {
    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      synchronized (lock) {
        while (inbound.isEmpty() && !inputEnded && length > 0) {
          await();
        }
        byte[] chunk = inbound.peek();
        if (chunk == null) {
          return length == 0 ? 0 : -1;
        }
        int count = Math.min(length, chunk.length - inboundAt);
        System.arraycopy(chunk, inboundAt, bytes, offset, count);
        inboundAt += count;
        if (inboundAt == chunk.length) {
          inbound.remove();
          inboundAt = 0;
          advance();
        }
        return count;
      }
    }
  }

  private final class Output extends OutputStream {
    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      synchronized (lock) {
        for (int at = offset, end = offset + length; at < end; ) {
          while (outbound.size() > Message.CHUNK_BYTES && !outputEnded) {
            await();
          }
          if (outputEnded) {
            throw new IOException("the tunnel is closed");
          }
          int count = Math.min(end - at, Message.CHUNK_BYTES + 1 - outbound.size());
          outbound.write(bytes, at, count);
          at += count;
          advance();
        }
      }
    }
  }
}
