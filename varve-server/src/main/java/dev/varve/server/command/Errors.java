package dev.varve.server.command;

import dev.varve.kv.DiskFullException;
import dev.varve.kv.HistoryGoneException;
import dev.varve.kv.LimitException;
import dev.varve.kv.UsageException;
import dev.varve.kv.VarveException;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import dev.varve.server.writepath.CommitFailure;
import dev.varve.server.writepath.NotCommittedException;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;

/// Turns exceptions into error replies.
public final class Errors {
  private static final System.Logger LOG = System.getLogger(Errors.class.getName());

  private Errors() {}

  public static Reply reply(Throwable failure) {
    return switch (failure) {
      case CommandException e -> e.reply();
      case CompletionException e when e.getCause() != null ->
          reply(Objects.requireNonNull(e.getCause()));
      case UsageException _, LimitException _, CancellationException _ -> coded("ERR", failure);
      case NotCommittedException _ -> coded("TRYAGAIN the command had no effect:", failure);
      case DiskFullException _ -> coded("NOSPACE", failure);
      case HistoryGoneException e -> coded("GONE " + e.keptAfter(), e);
      case VarveException _ -> coded("IOERR", failure);
      case RejectedExecutionException _ -> Reply.error("ERR the server is stopping");
      case OutOfMemoryError _ ->
          Reply.error("OOM the server has too little memory for this command");
      default -> {
        LOG.log(System.Logger.Level.ERROR, "A command failed unexpectedly", failure);
        yield Reply.error("ERR internal error; see the server's log");
      }
    };
  }

  public static Reply reply(CommitFailure failure) {
    return failure.outcomeUnknown()
        ? coded("UNCERTAIN the command may or may not have taken effect:", failure.cause())
        : reply(failure.cause());
  }

  private static Reply coded(String prefix, Throwable failure) {
    return Reply.error(prefix + " " + Texts.wire(String.valueOf(failure.getMessage())));
  }
}
