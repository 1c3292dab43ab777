package dev.varve.server.command;

import org.jspecify.annotations.Nullable;

/// How the dispatcher treats a command. Unlike a [Flag], `COMMAND` does not report these.
///
/// @param auditedWords trait `audit:N`: the command is an administrative action, and its first `N`
///   words are certain to hold no secret; 0 if it is not audited
/// @param neverQueued trait `never_queued`: it runs at once, even after `MULTI`
/// @param whileSubscribed trait `while_subscribed`: a RESP2 subscriber may send it
/// @param inspects trait `inspects`: it does not count as a use of its keys, for eviction
/// @param removes trait `removes`: it may remove data by puts alone, as when it rewrites a packed
///   value, and so runs on a full disk
public record Rules(
    int auditedWords,
    boolean neverQueued,
    boolean whileSubscribed,
    boolean inspects,
    boolean removes) {
  public static final Rules NONE = new Rules(0, false, false, false, false);

  /// Returns these rules with an upper-case trait applied, or null if the trait names no rule.
  @Nullable Rules with(String trait) {
    return switch (trait) {
      case "NEVER_QUEUED" -> new Rules(auditedWords, true, whileSubscribed, inspects, removes);
      case "WHILE_SUBSCRIBED" -> new Rules(auditedWords, neverQueued, true, inspects, removes);
      case "INSPECTS" -> new Rules(auditedWords, neverQueued, whileSubscribed, true, removes);
      case "REMOVES" -> new Rules(auditedWords, neverQueued, whileSubscribed, inspects, true);
      default ->
          trait.startsWith("AUDIT:")
              ? new Rules(
                  Integer.parseInt(trait.substring(6)),
                  neverQueued,
                  whileSubscribed,
                  inspects,
                  removes)
              : null;
    };
  }
}
