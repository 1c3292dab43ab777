package dev.varve.server.redis.migration;

import dev.varve.server.reply.CommandException;

/// A failure that another attempt would meet again.
public final class MigrationException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public MigrationException(String message) {
    super(message);
  }

  /// Converts the error of a command or of the RDB reader.
  MigrationException(CommandException cause) {
    super(String.valueOf(cause.getMessage()).replaceFirst("^ERR ", ""));
  }
}
