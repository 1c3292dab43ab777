package dev.varve.server.pg;

import dev.varve.server.forward.Tunnel;
import dev.varve.server.forward.Tunnels;
import dev.varve.server.reply.Packet;
import dev.varve.server.sql.SessionState;
import dev.varve.server.sql.SqlClient;
import dev.varve.server.sql.SqlService;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.wire.Backend;
import dev.varve.sql.wire.ClientInput;
import dev.varve.sql.wire.Forwarding;
import dev.varve.sql.wire.MessageReader;
import dev.varve.sql.wire.MessageWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Moves a follower's session to the leader, at the first message that it cannot answer itself.
///
/// The leader gets the session's state and a deputy's open transaction, and repeats the messages
/// that created its statements and portals without answering them. It then runs the message that
/// failed here.
final class Handover implements Forwarding {
  /// A tunnel to the leader, and the messages with which its input starts.
  record Moved(Tunnel tunnel, List<byte[]> messages) {}

  private static final long IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  private final SqlService service;
  private final SqlClient client;
  private final MessageReader in;
  private final MessageWriter out;
  private final Map<String, byte[]> parses = new HashMap<>();

  /// Where the session has gone, if it has moved.
  @Nullable Moved moved;

  /// The current message, unless the session is on the leader.
  private byte @Nullable [] message;

  private long outputStart;

  /// The part of a Query message that has run here.
  private int done;

  Handover(SqlService service, SqlClient client, MessageReader in, MessageWriter out) {
    this.service = service;
    this.client = client;
    this.in = in;
    this.out = out;
  }

  @Override
  public void received(char type) {
    message = null;
    if (client.mayMove()) {
      int length = in.remaining();
      message = message(type, in.array(), in.take(0), length);
      startStatement(0);
    }
  }

  @Override
  public void startStatement(int offset) {
    done = offset;
    outputStart = out.position();
  }

  @Override
  public void parsed(String name) {
    if (message != null) {
      parses.put(name, message);
    }
  }

  @Override
  public void forget(String name) {
    parses.remove(name);
  }

  /// A portal may outlive its statement, so the messages parse and close that too.
  @Override
  public List<byte[]> bound(String statement) {
    byte[] parse = parses.get(statement);
    if (parse == null || message == null) {
      return List.of();
    }
    int end = 5;
    while (parse[end] != 0) {
      end++;
    }
    byte[] close = Arrays.copyOfRange(parse, 4, end + 1);
    close[0] = 'S';
    return List.of(parse, message, message('C', close, 0, close.length));
  }

  @Override
  public boolean attempt(SqlException error, String text, Backend backend) throws IOException {
    byte[] failed = message;
    if (failed == null || !client.needsLeader(error) || !out.rewind(outputStart)) {
      return false;
    }
    return move(backend, failed[0] == 'Q' && done > 0 ? rest(text) : failed);
  }

  /// Waits for the next message. If a deputy's transaction idles with locks, moves it to the leader
  /// instead, where an operator can find and end it.
  @Override
  public boolean awaitClient(ClientInput input, Backend backend) throws IOException {
    if (!client.isDeputy() || !client.deputy().holdsLocks()) {
      return false;
    }
    long since = System.nanoTime();
    input.checkWith(() -> {
      if (System.nanoTime() - since > IDLE_NANOS_MAX) {
        throw ShardRole.needsLeader();
      }
    });
    try {
      var _ = in.peek();
      return false;
    } catch (SqlException idle) {
      return client.needsLeader(idle) && move(backend, new byte[0]);
    } finally {
      input.checkWith(null);
    }
  }

  private boolean move(Backend backend, byte[] next) throws IOException {
    SessionState state = client.state();
    if (state == null) {
      return false;
    }
    out.flush();
    List<byte[]> messages = new ArrayList<>(backend.portalMessages());
    messages.addAll(parses.values());
    Packet opening = state.write(new Packet()).integer(messages.size()).flag(backend.replicates());
    opening.bytes(client.transactionToMove()).list(backend.signatures(), opening::text);
    Tunnel tunnel = service.forward(Tunnels.Kind.POSTGRESQL, opening.toBytes());
    if (tunnel == null) {
      return false;
    }
    if (client.isDeputy()) {
      client.deputy().moved();
    }
    messages.add(next);
    messages.add(in.unread());
    moved = new Moved(tunnel, messages);
    return true;
  }

  /// Blanks replace the statements that have run, so that errors keep their positions.
  private byte[] rest(String text) {
    byte[] query =
        (" ".repeat(text.codePointCount(0, done)) + text.substring(done) + '\0')
            .getBytes(client.settings().get(SettingTable.CLIENT_ENCODING).charset());
    return message('Q', query, 0, query.length);
  }

  private static byte[] message(char type, byte[] body, int offset, int length) {
    return ByteBuffer.allocate(5 + length)
        .put((byte) type)
        .putInt(4 + length)
        .put(body, offset, length)
        .array();
  }

  /// Continues a session that has moved here, from the rest of its tunnel's opening.
  void restore(Packet.Reader opening, Backend backend) throws IOException {
    int messages = opening.integer();
    boolean replicates = opening.flag();
    byte[] transaction = opening.bytes();
    if (transaction.length > 0) {
      client.deputy().resume(transaction);
    }
    backend.repeat(messages, transaction.length > 0);
    backend.compareWith(opening.list(opening::text));
    if (replicates) {
      backend.replicate();
      client.movesTransactions(false);
    }
  }
}
