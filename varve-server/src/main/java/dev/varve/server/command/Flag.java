package dev.varve.server.command;

/// A property of a command. `COMMAND` reports the names in lower case.
public enum Flag {
  WRITE,
  READONLY,
  DENYOOM,
  ADMIN,
  PUBSUB,
  NOSCRIPT,
  BLOCKING,
  LOADING,
  STALE,
  SKIP_MONITOR,
  SKIP_SLOWLOG,
  FAST,
  NO_AUTH,
  NO_MULTI,
  MOVABLEKEYS,
  ALLOW_BUSY
}
