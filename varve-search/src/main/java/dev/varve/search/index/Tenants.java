package dev.varve.search.index;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.type.ArrayValue;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The tenants of an index. Each has a *prefix*, with which its terms start. No prefix starts with
/// another, and an index without a tenant column has one tenant, whose prefix is empty.
public record Tenants(boolean present) {
  /// The field with a document's prefix as its only term.
  public static final String FIELD = "tenant";

  /// The most bytes of a prefix.
  public static final int PREFIX_BYTES_MAX = 200;

  private static final int PLAIN_CHARACTERS_MAX = 64;

  /// Returns the prefix of a row's tenant.
  public String of(@Nullable Object[] values) {
    return prefix(present ? values[values.length - 1] : null);
  }

  /// Returns the prefix of a value, or of its text.
  public String prefix(@Nullable Object tenant) {
    if (!present || tenant == null) {
      return present ? "-" : "";
    }
    String text = tenant.toString();
    return text.length() <= PLAIN_CHARACTERS_MAX ? text.length() + ":" + text : "#" + digest(text);
  }

  private static String digest(String text) {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }

  /// Returns the prefixes that a search's last operand asks for, or null for all.
  public @Nullable Set<String> wanted(@Nullable Object[] operands) {
    if (!present || !(operands[operands.length - 1] instanceof ArrayValue array)) {
      return null;
    }
    Set<String> prefixes = new TreeSet<>();
    for (Object tenant : array.elements()) {
      if (tenant != null) {
        prefixes.add(prefix(tenant));
      }
    }
    return prefixes;
  }
}
