package dev.varve.server.forward;

import dev.varve.server.cluster.Following.Link;
import dev.varve.server.reply.Packet;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// The end of a tunnel on the client's node. A call that fails is not repeated: the streams throw,
/// and the session ends.
///
/// @threads one for each stream; [#cancel] and [#close] are safe and do not block
public final class Tunnel implements AutoCloseable {
  final Link link;
  final long id;

  /// The consecutive ticks at which another node was the leader. Only the timer uses it.
  int deposedTicks;

  private final Consumer<Tunnel> onClose;
  private final Set<CompletableFuture<byte[]>> calls = ConcurrentHashMap.newKeySet();
  private final InputStream input = new Input();
  private final OutputStream output = new Output();
  private volatile boolean closed;

  Tunnel(Link link, long id, Consumer<Tunnel> onClose) {
    this.link = link;
    this.id = id;
    this.onClose = onClose;
  }

  /// Returns what the leader writes. It ends only if the leader has closed the session.
  public InputStream input() {
    return input;
  }

  /// Returns the stream to the leader. Each write is a call, and closing it ends the input there.
  public OutputStream output() {
    return output;
  }

  /// Sends a frame, and returns the leader's.
  public byte[] exchange(byte[] request) throws IOException {
    Frames.write(output, request);
    return Frames.read(input);
  }

  /// Returns an answer whose status is `OK`, `ENDED` or `FULL`.
  @SuppressWarnings("CollectionUndefinedEquality") // Calls are compared by identity.
  private byte[] call(Packet request) throws IOException {
    CompletableFuture<byte[]> call =
        closed ? new CompletableFuture<>() : link.call(request.toBytes());
    calls.add(call);
    try {
      if (closed) {
        throw new IOException("the tunnel is closed");
      }
      byte[] answer = call.join();
      if (answer[0] > Message.ENDED && answer[0] != Message.FULL) {
        throw new IOException("the leader no longer has the session");
      }
      return answer;
    } catch (CompletionException e) {
      close();
      throw new IOException("the leader does not answer", e);
    } finally {
      calls.remove(call);
    }
  }

  /// Cancels the running statement.
  public void cancel() {
    var _ = link.call(Message.CANCEL.to(id).toBytes());
  }

  /// Ends the session, which cancels its statement and rolls back its transaction.
  @Override
  public void close() {
    if (!closed) {
      closed = true;
      onClose.accept(this);
      calls.forEach(call -> call.completeExceptionally(new IOException("the tunnel is closed")));
      var _ = link.call(Message.CLOSE.to(id).toBytes());
    }
  }

  private final class Input extends InputStream {
    private byte[] answer = Message.answer(Message.OK);
    private int at = 1;

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      while (at == answer.length && length > 0) {
        if (answer[0] == Message.ENDED) {
          return -1;
        }
        answer = call(Message.RECEIVE.to(id));
        at = 1;
      }
      int count = Math.min(length, answer.length - at);
      System.arraycopy(answer, at, bytes, offset, count);
      at += count;
      return count;
    }
  }

  private final class Output extends OutputStream {
    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      for (int at = offset, end = offset + length; at < end; at += Message.CHUNK_BYTES) {
        send(Arrays.copyOfRange(bytes, at, Math.min(end, at + Message.CHUNK_BYTES)));
      }
    }

    private void send(byte[] chunk) throws IOException {
      byte[] answer = call(Message.SEND.to(id).bytes(chunk));
      while (answer[0] == Message.FULL) {
        answer = call(Message.AWAIT_ROOM.to(id));
      }
    }

    @Override
    public void close() throws IOException {
      send(new byte[0]);
    }
  }
}
