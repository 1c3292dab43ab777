package dev.varve.server.command;

import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// An entry of the command table.
///
/// @param <H> the handler's type; [Handler] for commands that need only the data
/// @param name in lower case; a subcommand is named like `xgroup|create`
/// @param syntax the arguments, as shown in the command reference
/// @param arity the number of arguments including the name; `-n` means at least `n`
public record Command<H>(
    String name,
    String syntax,
    String summary,
    int arity,
    Set<Flag> flags,
    Set<Category> categories,
    Keys keys,
    H handler,
    Rules rules) {

  /// Creates an entry. Categories that follow from the flags are added, as in Redis.
  ///
  /// @param usage the name, then the arguments: `"incrby key increment"`
  /// @param traits flags, categories and [Rules]: `"write fast @string audit:2"`
  public static <H> Command<H> of(
      String usage, int arity, String traits, Keys keys, String summary, H handler) {
    Set<Flag> flags = EnumSet.noneOf(Flag.class);
    Set<Category> categories = EnumSet.noneOf(Category.class);
    Rules rules = Rules.NONE;
    for (String trait : traits.toUpperCase(Locale.ROOT).split(" ", -1)) {
      Rules ruled = rules.with(trait);
      if (ruled != null) {
        rules = ruled;
      } else if (trait.startsWith("@")) {
        categories.add(Category.valueOf(trait.substring(1)));
      } else if (!trait.isEmpty()) {
        flags.add(Flag.valueOf(trait));
      }
    }
    if (keys.movable()) {
      flags.add(Flag.MOVABLEKEYS);
    }
    flags.forEach(flag -> categories.addAll(implied(flag)));
    if (categories.contains(Category.SCRIPTING)) {
      categories.remove(Category.READ); // Permission to read is no permission to run code.
    }
    categories.add(flags.contains(Flag.FAST) ? Category.FAST : Category.SLOW);
    String[] parts = usage.split(" ", 2);
    return new Command<>(
        parts[0],
        parts.length > 1 ? parts[1] : "",
        summary,
        arity,
        Collections.unmodifiableSet(flags),
        Collections.unmodifiableSet(categories),
        keys,
        handler,
        rules);
  }

  private static List<Category> implied(Flag flag) {
    return switch (flag) {
      case WRITE -> List.of(Category.WRITE);
      case READONLY -> List.of(Category.READ);
      case ADMIN -> List.of(Category.ADMIN, Category.DANGEROUS);
      case PUBSUB -> List.of(Category.PUBSUB);
      case BLOCKING -> List.of(Category.BLOCKING);
      default -> List.of();
    };
  }

  public boolean has(Flag flag) {
    return flags.contains(flag);
  }

  /// Returns whether `count` arguments, including the name, satisfy the arity.
  public boolean accepts(int count) {
    return arity >= 0 ? count == arity : count >= -arity;
  }
}
