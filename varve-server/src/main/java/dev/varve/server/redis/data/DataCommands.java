package dev.varve.server.redis.data;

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
    HashExpiryCommands.register(new Family(all, "@hash"));
    ListCommands.register(new Family(all, "@list"));
    SetCommands.register(new Family(all, "@set"));
    SortedSetCommands.register(new Family(all, "@sortedset"));
    SortedSetRanges.register(new Family(all, "@sortedset"));
    SortedSetAlgebra.register(new Family(all, "@sortedset"));
    BitmapCommands.register(new Family(all, "@bitmap"));
    HyperLogLogCommands.register(new Family(all, "@hyperloglog"));
    GeoCommands.register(new Family(all, "@geo"));
    StreamCommands.register(new Family(all, "@stream"));
    StreamGroupCommands.register(new Family(all, "@stream"));
    StreamInfoCommands.register(new Family(all, "@stream"));
    JsonReads.register(new Family(all, "@json"));
    JsonWrites.register(new Family(all, "@json"));
    ObjectCommands.register(new Family(all, ""));
    Sort.register(new Family(all, "@set @sortedset @list @dangerous"));
    return List.copyOf(all);
  }
}
