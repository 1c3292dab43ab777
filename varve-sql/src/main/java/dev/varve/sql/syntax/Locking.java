package dev.varve.sql.syntax;

import java.util.ArrayList;
import java.util.List;

/// A query's clause `FOR strength [OF tables] [NOWAIT | SKIP LOCKED]`.
///
/// @param tables empty for all tables of the query
public record Locking(Strength strength, List<Name> tables, Policy policy, int position) {
  /// The row locks, from the weakest to the strongest.
  public enum Strength {
    KEY_SHARE,
    SHARE,
    NO_KEY_UPDATE,
    UPDATE
  }

  /// The responses to a locked row. Where clauses overlap, the later constant applies.
  public enum Policy {
    WAIT,
    SKIP_LOCKED,
    NOWAIT
  }

  /// Parses any number of clauses.
  static List<Locking> parse(Tokens in) {
    if (!in.at("for")) {
      return List.of();
    }
    if (in.accept("for", "read")) {
      in.expect("only");
      return List.of();
    }
    List<Locking> clauses = new ArrayList<>(1);
    for (int at = in.position(); in.accept("for"); at = in.position()) {
      Strength strength = strength(in);
      List<Name> tables = in.accept("of") ? in.list(in::name) : List.of();
      Policy policy =
          in.accept("nowait")
              ? Policy.NOWAIT
              : in.accept("skip", "locked") ? Policy.SKIP_LOCKED : Policy.WAIT;
      clauses.add(new Locking(strength, tables, policy, at));
    }
    return clauses;
  }

  private static Strength strength(Tokens in) {
    if (in.accept("no", "key")) {
      in.expect("update");
      return Strength.NO_KEY_UPDATE;
    }
    if (in.accept("key", "share")) {
      return Strength.KEY_SHARE;
    }
    if (in.accept("share")) {
      return Strength.SHARE;
    }
    if (in.accept("update")) {
      return Strength.UPDATE;
    }
    throw in.expected("UPDATE or SHARE");
  }
}
