package dev.varve.server.command;

import dev.varve.server.datatype.Databases;
import dev.varve.server.datatype.KeyListener;
import dev.varve.server.shard.FrozenView;
import java.util.List;

/// A client's settings with the data of a snapshot.
public record FrozenContext(Databases databases, int selected, boolean resp3) implements Context {
  public static Databases open(FrozenView view, long readLimitBytes) {
    return new Databases(view, KeyListener.NONE, readLimitBytes);
  }

  @Override
  public boolean mayReadAllKeys() {
    return false;
  }

  @Override
  public void block(List<byte[]> keys, long timeoutMillis, Args retry) {}

  @Override
  public boolean isRetry() {
    return false;
  }
}
