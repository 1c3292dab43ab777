package dev.varve.sql.plan.typing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.ExtensionKind;
import dev.varve.sql.type.CastContext;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// PostgreSQL's types, casts, operators and functions, as far as a strict statement is checked
/// against them. `SignaturesTest` describes `signatures.txt`, and compares it with PostgreSQL.
///
/// @threads safe
final class Signatures {
  /// The parameters of a function or operator.
  ///
  /// @param extension the one that it belongs to, if any
  record Signature(
      List<String> parameters, int required, boolean variadic, @Nullable ExtensionKind extension) {
    /// Returns the type of each of this many arguments, or null if that is the wrong number.
    @Nullable List<String> forArguments(int count) {
      return count < required || (count > parameters.size() && !variadic)
          ? null
          : IntStream.range(0, count)
              .mapToObj(i -> parameters.get(Math.min(i, parameters.size() - 1)))
              .toList();
    }
  }

  /// The text after the first two words of each line, by those words.
  private static final Map<String, String> LINES = read();

  private static final Map<String, List<Signature>> PARSED = new ConcurrentHashMap<>();

  private Signatures() {}

  /// Returns whether PostgreSQL has a base or range type of this name.
  static boolean hasType(String name) {
    return LINES.containsKey("type " + name);
  }

  /// Returns the letter of a type's category. It is `P` for a placeholder.
  static char category(String type) {
    return type.endsWith("[]") ? 'A' : LINES.getOrDefault("type " + type, "P").charAt(0);
  }

  /// Returns whether a type is the preferred one of its category.
  static boolean isPreferred(String type) {
    return LINES.getOrDefault("type " + type, "").startsWith("*", 1);
  }

  /// Returns where PostgreSQL's cast between two types applies, or null if it lists none.
  static @Nullable CastContext cast(String from, String to) {
    String line = LINES.getOrDefault("type " + from, "");
    int at = line.indexOf(" " + to + ":");
    return at < 0 ? null : CastContext.of(line.charAt(at + to.length() + 2));
  }

  /// Returns the signatures of a function or operator, or none if PostgreSQL lacks the name.
  static List<Signature> of(String name) {
    String line = LINES.get("call " + name);
    return line == null
        ? List.of()
        : PARSED.computeIfAbsent(
            name, _ -> Stream.of(line.split(" ", -1)).map(Signatures::parse).toList());
  }

  private static Signature parse(String text) {
    String list = text.substring(text.indexOf('(') + 1, text.length() - 1);
    List<String> parameters =
        list.isEmpty() ? List.of() : List.of(list.replaceAll("[?.]", "").split(",", -1));
    return new Signature(
        parameters,
        parameters.size() - (int) list.chars().filter(c -> c == '?').count(),
        list.contains("..."),
        ExtensionKind.named(text.substring(0, text.indexOf('('))));
  }

  private static Map<String, String> read() {
    Map<String, String> lines = new HashMap<>();
    try (InputStream in = requireNonNull(Signatures.class.getResourceAsStream("signatures.txt"))) {
      for (String line : new String(in.readAllBytes(), UTF_8).lines().toList()) {
        String[] parts = line.split(" ", 3);
        lines.put(parts[0] + " " + parts[1], parts[2]);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return lines;
  }
}
