package dev.varve.server.redis.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.UsageException;
import dev.varve.server.writepath.Table;
import dev.varve.server.writepath.View;
import org.jspecify.annotations.Nullable;

/// The stored state of an import and of a followed server, as `docs/format/server-migration.md`
/// describes it.
///
/// @threads the shard's thread only
public final class Bookmarks {
  private static final byte[] IMPORT = {'I'};
  private static final byte[] SOURCE = {'R'};
  private static final String FORMAT = "1";

  /// A followed server, and how much of its stream of commands is stored.
  ///
  /// @param stream its replication id, [#NOTHING] or [#PARTIAL]
  /// @param database the database that the stream has selected
  public record Position(String host, int port, String stream, long offset, int database) {
    /// The data is not the server's.
    public static final String NOTHING = "?";

    /// The data is a part of the server's snapshot, or has a part of a large command.
    public static final String PARTIAL = "-";

    Position at(String newStream, long newOffset, int newDatabase) {
      return new Position(host, port, newStream, newOffset, newDatabase);
    }

    public boolean isPartial() {
      return stream.equals(PARTIAL);
    }
  }

  private final Table table;

  public Bookmarks(View view) {
    table = view.table("state", KeyspaceOptions.of(EngineKind.RBTREE));
  }

  /// Returns whether an import began and did not end.
  public boolean isImporting() {
    return table.get(IMPORT) != null;
  }

  void setImporting(boolean importing) {
    if (importing) {
      table.put(IMPORT, FORMAT.getBytes(UTF_8));
    } else {
      table.delete(IMPORT);
    }
  }

  public @Nullable Position position() {
    byte[] stored = table.get(SOURCE);
    if (stored == null) {
      return null;
    }
    String[] lines = new String(stored, UTF_8).split("\n", -1);
    if (!lines[0].equals(FORMAT)) {
      throw new UsageException(
          "the state of REPLICAOF was stored by a newer version of Varve; upgrade");
    }
    return new Position(
        lines[1],
        Integer.parseInt(lines[2]),
        lines[3],
        Long.parseLong(lines[4]),
        Integer.parseInt(lines[5]));
  }

  public void setPosition(@Nullable Position at) {
    if (at == null) {
      table.delete(SOURCE);
    } else {
      table.put(
          SOURCE,
          String.join(
                  "\n", FORMAT, at.host, "" + at.port, at.stream, "" + at.offset, "" + at.database)
              .getBytes(UTF_8));
    }
  }
}
