package dev.varve.sql.function.unaccent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.type.WorkMeter;
import dev.varve.sql.type.textsearch.LanguageType;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;

/// The extension `unaccent`. `unaccent.txt` lists the characters that it replaces.
public final class UnaccentFunctions {
  private static final Map<Integer, String> REPLACEMENTS = read();

  private UnaccentFunctions() {}

  static void addTo(Builtins f) {
    f.add("unaccent(text) text", a -> unaccent(a.context(), a.text(0)));
    f.add(
        "unaccent(regdictionary, text) text",
        a -> {
          if (!a.get(0).equals(LanguageType.UNACCENT)) {
            throw Builtins.invalid("unaccent takes only the dictionary \"unaccent\"");
          }
          return unaccent(a.context(), a.text(1));
        });
  }

  /// Removes the accents of a text.
  public static String unaccent(FunctionContext context, String text) {
    WorkMeter.spendOn(text);
    StringBuilder out = new StringBuilder(text.length());
    for (int at = 0; at < text.length(); ) {
      int c = text.codePointAt(at);
      at += Character.charCount(c);
      String replacement = c < 0x80 ? null : REPLACEMENTS.get(c);
      if (replacement == null) {
        out.appendCodePoint(c);
      } else {
        Builtins.checkSize(context, out.append(replacement).length());
      }
    }
    return out.toString();
  }

  private static Map<Integer, String> read() {
    Map<Integer, String> all = new HashMap<>();
    try (InputStream in =
        requireNonNull(UnaccentFunctions.class.getResourceAsStream("unaccent.txt"))) {
      for (String line : new String(in.readAllBytes(), UTF_8).lines().toList()) {
        if (!line.startsWith("#")) {
          int open = line.indexOf('[');
          String replacement = line.substring(open + 1, line.length() - 1);
          for (String code : line.substring(0, open - 1).split(" ", -1)) {
            all.put(Integer.parseInt(code, 16), replacement);
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return all;
  }
}
