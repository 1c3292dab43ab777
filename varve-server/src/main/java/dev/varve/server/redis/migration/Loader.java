package dev.varve.server.redis.migration;

import dev.varve.server.datatype.Databases;
import dev.varve.server.redis.dump.Pieces;
import dev.varve.server.redis.dump.RdbReader;
import dev.varve.server.redis.script.Functions;
import dev.varve.server.reply.CommandException;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Stores the contents of RDB files, which must not repeat a key.
final class Loader implements RdbReader.Target {
  private static final int KEY_BYTES = 512;
  private static final int MODULES_MAX = 100;

  final Set<String> skippedModules = new TreeSet<>();
  long keys;

  private final Batcher batcher;
  private final Databases databases;
  private final Functions functions;
  private final long now;
  private final Runnable onBatch;

  /// @param now the time at which keys count as expired
  Loader(Batcher batcher, Databases databases, Functions functions, long now, Runnable onBatch) {
    this.batcher = batcher;
    this.databases = databases;
    this.functions = functions;
    this.now = now;
    this.onBatch = onBatch;
  }

  /// Returns once the file's contents are durable.
  void load(RdbReader reader) throws IOException {
    try {
      reader.readInto(this);
    } catch (CommandException e) {
      throw new MigrationException(e);
    }
    batcher.submit();
    batcher.join();
  }

  private void add(long bytes, Runnable change) {
    batcher.add(bytes, change);
    if (batcher.isFull()) {
      batcher.submit();
      onBatch.run();
    }
  }

  @Override
  public Pieces key(int database, byte[] name) {
    keys++;
    // The entry is read again for each piece, since a batch may have been discarded in between.
    Pieces pieces =
        (bytes, change) ->
            add(
                bytes + name.length,
                () -> {
                  databases.begin(now);
                  try {
                    change.accept(databases.get(database).entry(name));
                  } catch (CommandException e) {
                    throw RdbReader.about(name, e);
                  }
                });
    pieces.add(
        KEY_BYTES,
        entry -> {
          if (entry.exists()) {
            throw CommandException.error("it occurs twice");
          }
        });
    return pieces;
  }

  /// Every node of a Redis cluster has the same libraries, so they may repeat.
  @Override
  public void library(byte[] source) {

    add(source.length, () -> functions.add(List.of(source), true));
  }

  @Override
  public void skipped(String moduleType) {
    if (skippedModules.size() < MODULES_MAX) {
      skippedModules.add(moduleType);
    }
  }
}
