package dev.varve.server.command;

import dev.varve.server.reply.Reply;
import java.util.function.BiFunction;

/// The handler of a read-only command whose reply may be too large to hold in memory.
///
/// @param whole builds the reply at once, within the command's allowance
/// @param listing describes the same reply. It is used only after `whole` has exceeded its
///   allowance with the same arguments.
/// @param costly whether `listing` is so much slower that `whole` gets the full allowance
public record Streamable(Handler whole, BiFunction<Context, Args, Listing> listing, boolean costly)
    implements Handler {
  public Streamable(Handler whole, BiFunction<Context, Args, Listing> listing) {
    this(whole, listing, false);
  }

  @Override
  public Reply run(Context context, Args args) {
    return whole.run(context, args);
  }
}
