package dev.varve.server.command;

import dev.varve.server.datatype.Databases;
import java.util.List;

/// A client's settings with the data of a snapshot.
public record FrozenContext(Databases databases, int selected, boolean resp3) implements Context {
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
