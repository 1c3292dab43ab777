package dev.varve.server.command.data;

import dev.varve.server.command.Command;
import dev.varve.server.command.Handler;
import java.util.ArrayList;
import java.util.List;

/// The table of all key and data commands.
public final class DataCommands {
  private DataCommands() {}

  public static List<Command<Handler>> all() {
    List<Command<Handler>> all = new ArrayList<>();
    KeyCommands.register(new Family(all, "@keyspace"));
    ExpiryCommands.register(new Family(all, "@keyspace"));
    StringCommands.register(new Family(all, "@string"));
    HashCommands.register(new Family(all, "@hash"));
    ListCommands.register(new Family(all, "@list"));
    return List.copyOf(all);
  }
}
