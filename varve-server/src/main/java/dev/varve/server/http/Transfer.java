package dev.varve.server.http;

import dev.varve.server.login.Identity;
import dev.varve.server.service.Service;
import dev.varve.server.sql.FileLoader;
import dev.varve.server.sql.Upload;
import dev.varve.sql.type.SqlException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A file that a browser sends and loads, or fetches.
///
/// @threads one at a time, except for [#progress], [#cancel] and [#close]
final class Transfer implements Leases.Resource {
  private static final int NOTES_MAX = 200;
  private static final int PIECE_BYTES = 512 << 10;

  /// `task` is empty before a load has begun, and `total` is -1 if it is unknown.
  record Progress(String task, String unit, long done, long total) {}

  /// `error` says why the load stopped; the rows that it committed before stay.
  record Outcome(List<FileLoader.Loaded> tables, List<String> notes, @Nullable String error) {}

  private final BrowserClient<Upload> client;
  private final long size;
  private long received;
  private int attempts;
  private @Nullable Outcome last;
  private volatile Progress progress = new Progress("", "", 0, -1);

  Transfer(Service service, Identity user, Peer peer, String name, long size) {
    if (!Upload.isAvailable()) {
      throw new Rejection(501, "this server loads no files; start it with 'varve serve'");
    }
    this.size = size;
    client =
        new BrowserClient<>(
            service,
            user,
            peer,
            "workbench",
            principal -> new Upload(service.sql(), principal, name),
            Upload::cancel,
            Upload::close);
  }

  /// Adds a piece and returns the bytes received. The offset keeps a piece from being added twice.
  long append(long offset, byte[] piece) {
    if (offset != received || piece.length > size - received) {
      throw new Rejection(409, "expected the bytes from " + received + " up to " + size);
    }
    client.get().append(ByteBuffer.wrap(piece));
    received += piece.length;
    return received;
  }

  private Upload whole() {
    if (received != size) {
      throw new Rejection(409, "only " + received + " of " + size + " bytes have arrived");
    }
    return client.get();
  }

  void useDatabase(String name) {
    client.get().useDatabase(name);
  }

  List<FileLoader.Preview> preview(List<String> options) {
    return whole().preview(options);
  }

  /// Loads the file. If the caller has missed the outcome of the last attempt, returns that
  /// instead.
  ///
  /// @param seen how many outcomes the caller has received
  Outcome load(List<String> options, int seen) {
    if (last == null || seen >= attempts) {
      var _ = whole();
      attempts++;
      last = new Outcome(List.of(), List.of(), "internal error; see the server's log");
      last = load(options);
    }
    return last;
  }

  private Outcome load(List<String> options) {
    List<String> notes = new ArrayList<>();
    List<String> errors = new ArrayList<>();
    FileLoader.Listener listener =
        new FileLoader.Listener() {
          @Override
          public void note(String text) {
            if (notes.size() < NOTES_MAX) {
              notes.add(text);
            }
          }

          @Override
          public void error(String text) {
            if (errors.size() < NOTES_MAX) {
              errors.add(text);
            }
          }

          @Override
          public void progress(String task, String unit, long done, long total) {
            progress = new Progress(task, unit, done, total);
          }
        };
    List<FileLoader.Loaded> tables = List.of();
    try {
      tables = whole().load(options, listener);
    } catch (SqlException e) {
      errors.add(e.reason());
    }
    return new Outcome(tables, notes, errors.isEmpty() ? null : String.join("; ", errors));
  }

  /// What an export has written.
  record Clip(long messages, List<String> notes) {}

  Clip writeMcap(List<String> options) {
    List<String> notes = new ArrayList<>();
    FileLoader.Listener listener =
        new FileLoader.Listener() {
          @Override
          public void note(String text) {
            notes.add(text);
          }
        };
    return new Clip(whole().writeMcap(options, listener), notes);
  }

  byte[] read(long offset) {
    return whole().read(offset, PIECE_BYTES);
  }

  Progress progress() {
    return progress;
  }

  void cancel() {
    client.get().cancel();
  }

  @Override
  public boolean isExpendable() {
    return true;
  }

  @Override
  public void close() {
    client.close();
  }
}
