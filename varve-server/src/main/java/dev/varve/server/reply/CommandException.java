package dev.varve.server.reply;

/// Ends a command with an error reply. The message starts with a code such as `ERR`.
public final class CommandException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public CommandException(String message) {
    super(message, null, false, false);
  }

  /// Returns an exception with the code `ERR`.
  public static CommandException error(String text) {
    return new CommandException("ERR " + text);
  }

  public static CommandException syntax() {
    return error("syntax error");
  }

  public static CommandException arity(String command) {
    return error("wrong number of arguments for '" + command + "' command");
  }

  public static CommandException wrongType() {
    return new CommandException(
        "WRONGTYPE Operation against a key holding the wrong kind of value");
  }

  public Reply reply() {
    return Reply.error(String.valueOf(getMessage()));
  }
}
