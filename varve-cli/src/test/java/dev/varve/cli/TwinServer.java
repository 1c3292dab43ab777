package dev.varve.cli;

import dev.varve.Varve;
import dev.varve.fs.CrashImage;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.BackupHistory;
import dev.varve.kv.Backups;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.Store;
import dev.varve.server.VarveServer;
import dev.varve.sql.script.ReferencePostgres;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/// A server that can be killed and restored. Subscribers reach it through a relay that counts the
/// bytes it sends.
abstract class TwinServer implements AutoCloseable {
  final AtomicLong sent = new AtomicLong();
  final Semaphore connections = new Semaphore(0);

  /// Whether the relay ends connections instead of passing bytes on.
  volatile boolean cut;

  private final ServerSocket relay = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

  private TwinServer() throws IOException {
    Thread.ofVirtual().start(this::accept);
  }

  abstract PgEndpoint endpoint();

  /// Restarts from what is durable. The caller has cut the links of both servers, since Varve runs
  /// on after its image is taken.
  abstract void kill() throws IOException;

  abstract void backUp() throws IOException;

  abstract void restore() throws IOException;

  String address() {
    return new PgEndpoint(relay.getLocalPort()).address();
  }

  private void accept() {
    try {
      while (true) {
        Socket client = relay.accept();
        connections.release();
        Thread.ofVirtual().start(() -> serve(client));
      }
    } catch (IOException _) {
      // The relay is closed.
    }
  }

  private void serve(Socket client) {
    try (client;
        Socket server = new Socket(InetAddress.getLoopbackAddress(), endpoint().port())) {
      Thread.ofVirtual().start(() -> pass(client, server, new AtomicLong()));
      pass(server, client, sent);
    } catch (IOException _) {
      // The server is down, and the subscriber tries again.
    }
  }

  private void pass(Socket from, Socket to, AtomicLong bytes) {
    try (from;
        to) {
      to.setTcpNoDelay(true);
      byte[] buffer = new byte[8192];
      for (int count; (count = from.getInputStream().read(buffer)) > 0 && !cut; ) {
        bytes.addAndGet(count);
        to.getOutputStream().write(buffer, 0, count);
      }
    } catch (IOException _) {
      // One side has closed its connection.
    }
  }

  @Override
  public void close() throws IOException {
    relay.close();
  }

  static final class OfPostgres extends TwinServer {
    private final ReferencePostgres server;

    OfPostgres(Path directory) throws IOException, SQLException {
      server = new ReferencePostgres(directory);
      server.emptyDatabase();
    }

    @Override
    PgEndpoint endpoint() {
      return new PgEndpoint(server.port());
    }

    @Override
    void kill() throws IOException {
      server.close();
      server.start();
    }

    @Override
    void backUp() throws IOException {
      server.backUp();
    }

    @Override
    void restore() throws IOException {
      server.restore();
    }

    @Override
    public void close() throws IOException {
      super.close();
      server.close();
    }
  }

  static final class OfVarve extends TwinServer {
    private static final Path BACKUPS = Path.of("/backups");
    private final int port = FreePorts.next();
    private MemoryFileSystem disk = new MemoryFileSystem();
    private Path directory = Path.of("/store");
    private Store store;
    private VarveServer server;

    OfVarve() throws IOException {
      start();
    }

    private void start() {
      store = Varve.builder(directory).fileSystem(disk).open();
      server = PgEndpoint.serve(store, port);
    }

    private void stop() {
      server.close();
      store.close();
    }

    @Override
    PgEndpoint endpoint() {
      return new PgEndpoint(port);
    }

    @Override
    void kill() {
      disk = disk.crash(new CrashImage(1, CrashImage.Mode.SYNCED_ONLY));
      stop();
      start();
    }

    @Override
    void backUp() {
      store.backup(BACKUPS);
      // A restored store has replaced its original.
      Backups backups = Varve.backups(disk, BACKUPS, null);
      List<BackupHistory> histories = backups.histories();
      if (histories.size() > 1) {
        backups.retireHistory(histories.get(histories.size() - 2).number());
      }
    }

    @Override
    void restore() {
      stop();
      directory = Path.of(directory + "r");
      Varve.backups(disk, BACKUPS, null)
          .restore(new RestorePoint.Newest(), directory, ProgressListener.NONE);
      start();
    }

    @Override
    public void close() throws IOException {
      super.close();
      stop();
    }
  }
}
