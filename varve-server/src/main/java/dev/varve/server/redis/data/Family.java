package dev.varve.server.redis.data;

import static dev.varve.server.command.Keys.Access.ANY;
import static dev.varve.server.command.Keys.Access.READ;
import static dev.varve.server.command.Keys.Access.READ_WRITE;
import static dev.varve.server.command.Keys.Access.WRITE;

import dev.varve.server.command.Command;
import dev.varve.server.command.Handler;
import dev.varve.server.command.Keys;
import java.util.List;

/// Adds commands of one ACL category to the table.
record Family(List<Command<Handler>> commands, String category) {
  static final Keys INSPECTS = Keys.at(1, ANY);
  static final Keys READS = Keys.at(1, READ);
  static final Keys WRITES = Keys.at(1, WRITE);
  static final Keys UPDATES = Keys.at(1, READ_WRITE);
  static final Keys READS_ALL = Keys.range(1, -1, 1, READ);
  static final Keys COMBINES = WRITES.and(Keys.range(2, -1, 1, READ));
  static final Keys DERIVES = WRITES.and(Keys.at(2, READ));
  static final Keys MOVES = UPDATES.and(Keys.at(2, WRITE));

  /// Adds a command; see [Command#of].
  void add(String usage, int arity, String traits, Keys keys, String summary, Handler handler) {
    commands.add(Command.of(usage, arity, traits + " " + category, keys, summary, handler));
  }
}
