package dev.varve.server.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.server.command.Args;
import dev.varve.server.command.Command;
import dev.varve.server.reply.CommandException;
import dev.varve.sql.catalog.ScramVerifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A user, defined by Redis ACL rules. Strings hold one byte per character.
///
/// @threads immutable
public final class User {
  /// The user of connections that do not name one.
  public static final String DEFAULT = "default";

  /// A failed login computes one slow hash for each password.
  private static final int PASSWORDS_MAX = 8;

  private final String name;
  private final Map<String, PasswordHash> passwords = new LinkedHashMap<>();
  private final List<Selector> selectors = new ArrayList<>(List.of(new Selector()));
  private boolean enabled;
  private boolean noPassword;

  /// Creates a disabled user without permissions.
  User(String name) {
    this.name = name;
  }

  /// Returns a copy with rules applied whose passwords have been through [#hashPasswords].
  User with(List<String> rules, Predicate<String> isCommand) {
    User copy = new User(name);
    copy.passwords.putAll(passwords);
    copy.selectors.set(0, new Selector(selectors.getFirst()));
    copy.selectors.addAll(selectors.subList(1, selectors.size()));
    copy.enabled = enabled;
    copy.noPassword = noPassword;
    for (String rule : rules) {
      try {
        copy.apply(rule, isCommand);
      } catch (IllegalArgumentException e) {
        throw CommandException.error(
            "Error in ACL SETUSER modifier '" + rule + "': " + e.getMessage());
      }
    }
    return copy;
  }

  /// Replaces passwords and plain digests in rules with salted hashes. This is slow.
  List<String> hashPasswords(List<String> rules, int iterations, int scramIterations) {
    List<String> hashed = new ArrayList<>();
    User current = this;
    for (String rule : rules) {
      hashed.add(current.hashPassword(rule, iterations, scramIterations));
      current = current.with(List.of(hashed.getLast()), _ -> true);
    }
    return hashed;
  }

  private String hashPassword(String rule, int iterations, int scramIterations) {
    boolean clear = rule.startsWith(">") || rule.startsWith("<");
    if (!clear && !rule.matches("[#!][0-9a-f]{64}")) {
      return rule;
    }
    String digest =
        clear ? PasswordHash.digest(rule.substring(1).getBytes(ISO_8859_1)) : rule.substring(1);
    PasswordHash known = findPassword(digest);
    if (rule.startsWith(">") || rule.startsWith("#")) {
      PasswordHash hash = known == null ? PasswordHash.create(digest, iterations) : known;
      if (clear && hash.scram == null && scramIterations > 0) {
        hash = hash.with(newVerifier(rule.substring(1).getBytes(ISO_8859_1), scramIterations));
      }
      return "#" + hash.encoded();
    }
    return known == null ? rule : "!" + known.encoded();
  }

  /// SCRAM sends one salt before it learns the password, so all passwords of a user share it.
  private ScramVerifier newVerifier(byte[] password, int iterations) {
    List<ScramVerifier> others = scramVerifiers();
    return others.isEmpty()
        ? ScramVerifier.create(password, iterations)
        : ScramVerifier.create(password, others.getFirst().salt(), others.getFirst().iterations());
  }

  /// Returns the verifiers of the passwords that have one.
  public List<ScramVerifier> scramVerifiers() {
    return passwords.values().stream().flatMap(hash -> Stream.ofNullable(hash.scram)).toList();
  }

  @Nullable PasswordHash findPassword(String digest) {
    return passwords.values().stream()
        .filter(hash -> hash.wasVerified(digest))
        .findFirst()
        .or(() -> passwords.values().stream().filter(hash -> hash.verify(digest)).findFirst())
        .orElse(null);
  }

  private void apply(String rule, Predicate<String> isCommand) {
    switch (rule.toLowerCase(Locale.ROOT)) {
      case "on" -> enabled = true;
      case "off" -> enabled = false;
      case "nopass", "resetpass" -> {
        passwords.clear();
        noPassword = rule.equalsIgnoreCase("nopass");
      }
      case "clearselectors" -> selectors.subList(1, selectors.size()).clear();
      case "reset" -> {
        List.of("off", "resetpass", "clearselectors").forEach(each -> apply(each, isCommand));
        selectors.set(0, new Selector());
      }
      case "", "sanitize-payload" -> {} // RESTORE always validates its payload.
      default -> applyPrefixed(rule, isCommand);
    }
  }

  private void applyPrefixed(String rule, Predicate<String> isCommand) {
    if (rule.startsWith("#")) {
      addPassword(rule.substring(1));
    } else if (rule.startsWith("!") || rule.startsWith("<")) {
      PasswordHash hash = PasswordHash.parse(rule.substring(1));
      if (hash == null || passwords.remove(hash.id()) == null) {
        throw new IllegalArgumentException(
            "The password you are trying to remove from the user does not exist");
      }
    } else if (rule.startsWith("(") && rule.endsWith(")")) {
      Selector selector = new Selector();
      words(rule.substring(1, rule.length() - 1)).forEach(each -> selector.apply(each, isCommand));
      selectors.add(selector);
    } else {
      selectors.getFirst().apply(rule, isCommand);
    }
  }

  private static List<String> words(String text) {
    return Arrays.stream(text.split(" ", -1)).filter(word -> !word.isEmpty()).toList();
  }

  private void addPassword(String encoded) {
    PasswordHash hash = PasswordHash.parse(encoded);
    if (hash == null) {
      throw new IllegalArgumentException(
          "The password hash must be exactly 64 characters and contain only lowercase hexadecimal"
              + " characters");
    }
    passwords.merge(
        hash.id(), hash, (old, added) -> old.scram == null && added.scram != null ? added : old);
    noPassword = false;
    if (passwords.size() > PASSWORDS_MAX) {
      throw new IllegalArgumentException("A user has at most " + PASSWORDS_MAX + " passwords");
    }
  }

  /// Returns null if one selector permits the whole call, otherwise the most specific denial.
  public @Nullable Denial check(Command<?> command, Args args) {
    Denial closest = null;
    for (int i = 0; i < selectors.size(); i++) {
      Denial denial = selectors.get(i).check(command, args);
      if (denial == null) {
        return null;
      }
      if (closest == null || denial.reason().compareTo(closest.reason()) > 0) {
        closest = denial;
      }
    }
    return closest;
  }

  /// Returns whether a selector that permits the call may also read every key.
  public boolean readsAllKeys(Command<?> command, Args args) {
    return selectors.stream()
        .anyMatch(each -> each.readsAllKeys() && each.check(command, args) == null);
  }

  public boolean allowsChannel(String channel, boolean isPattern) {
    return selectors.stream().anyMatch(each -> each.allowsChannel(channel, isPattern));
  }

  public String name() {
    return name;
  }

  public boolean isEnabled() {
    return enabled;
  }

  /// Returns whether anyone can log in as this user.
  public boolean isOpen() {
    return enabled && noPassword;
  }

  public List<String> flags() {
    String state = enabled ? "on" : "off";
    return noPassword ? List.of(state, "nopass") : List.of(state);
  }

  public List<String> passwordHashes() {
    return passwords.values().stream().map(PasswordHash::encoded).toList();
  }

  /// Returns the root permissions, then the additional selectors.
  public List<Selector> selectors() {
    return List.copyOf(selectors);
  }

  /// Returns rules that recreate this user.
  public List<String> rules() {
    List<String> rules = new ArrayList<>(flags());
    passwordHashes().forEach(hash -> rules.add("#" + hash));
    rules.addAll(words(selectors.getFirst().rules()));
    selectors.stream().skip(1).forEach(selector -> rules.add("(" + selector.rules() + ")"));
    return rules;
  }

  /// Returns whether a login that was checked against `checked` no longer holds for the user as it
  /// is `now`: it was deleted, its flags have changed or it has lost a password.
  public static boolean isRevoked(@Nullable User checked, @Nullable User now) {
    return checked == null
        || now == null
        || !now.flags().equals(checked.flags())
        || !now.passwordHashes().containsAll(checked.passwordHashes());
  }
}
