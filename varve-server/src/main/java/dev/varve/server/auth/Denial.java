package dev.varve.server.auth;

import java.util.Locale;

/// Why a user may not run a command.
///
/// @param object the name of the command, key or channel
public record Denial(Reason reason, String object) {
  /// What the user lacks permission for, from least to most specific.
  public enum Reason {
    COMMAND,
    KEY,
    CHANNEL
  }

  /// Returns the text of the error, without its code.
  public String message(String user) {
    return reason == Reason.COMMAND ? detail(user) : "No permissions to access a " + noun();
  }

  /// Returns a sentence that also names the object.
  public String detail(String user) {
    String verb = reason == Reason.COMMAND ? "run" : "access";
    return "User " + user + " has no permissions to " + verb + " the '" + object + "' " + noun();
  }

  public String noun() {
    return reason.name().toLowerCase(Locale.ROOT);
  }
}
