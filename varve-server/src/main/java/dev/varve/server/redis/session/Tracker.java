package dev.varve.server.redis.session;

/// The options of a session that has turned `CLIENT TRACKING` on.
final class Tracker {
  /// Which keys the client hears about.
  enum Mode {
    /// Those that it has read.
    DEFAULT,
    /// Those that it has read after `CLIENT CACHING YES`.
    OPTIN,
    /// Those that it has read, except after `CLIENT CACHING NO`.
    OPTOUT,
    /// All with one of its prefixes.
    BCAST
  }

  final Mode mode;

  /// The id of the connection that receives the messages, or 0 for the client's own.
  final long redirect;

  final boolean noLoop;
  boolean redirectBroken;

  /// Whether `CLIENT CACHING` applies to the current command or transaction.
  boolean overridden;

  Tracker(Mode mode, long redirect, boolean noLoop) {
    this.mode = mode;
    this.redirect = redirect;
    this.noLoop = noLoop;
  }

  /// Returns whether the client may cache what it reads now.
  boolean caches() {
    return mode == Mode.OPTIN ? overridden : !overridden;
  }
}
