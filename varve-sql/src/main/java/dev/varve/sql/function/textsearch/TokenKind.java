package dev.varve.sql.function.textsearch;

import dev.varve.sql.type.textsearch.Language;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The kinds of tokens of the default parser, in the order of their numbers.
public enum TokenKind {
  ASCIIWORD("Word, all ASCII"),
  WORD("Word, all letters"),
  NUMWORD("Word, letters and digits"),
  EMAIL("Email address"),
  URL("URL"),
  HOST("Host"),
  SFLOAT("Scientific notation"),
  VERSION("Version number"),
  HWORD_NUMPART("Hyphenated word part, letters and digits"),
  HWORD_PART("Hyphenated word part, all letters"),
  HWORD_ASCIIPART("Hyphenated word part, all ASCII"),
  BLANK("Space symbols"),
  TAG("XML tag"),
  PROTOCOL("Protocol head"),
  NUMHWORD("Hyphenated word, letters and digits"),
  ASCIIHWORD("Hyphenated word, all ASCII"),
  HWORD("Hyphenated word, all letters"),
  URL_PATH("URL path"),
  FILE("File or path name"),
  FLOAT("Decimal notation"),
  INT("Signed integer"),
  UINT("Unsigned integer"),
  ENTITY("XML entity");

  private final String description;

  TokenKind(String description) {
    this.description = description;
  }

  /// Returns the number in `ts_token_type`.
  @SuppressWarnings("EnumOrdinal")
  public long number() {
    return ordinal() + 1L;
  }

  /// Returns the name in `ts_token_type`.
  public String alias() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Returns the description in `ts_token_type`.
  public String description() {
    return description;
  }

  /// Returns the dictionary to which a configuration sends such tokens, or null if it ignores them.
  public @Nullable Language dictionary(Language configuration) {
    return switch (this) {
      case BLANK, TAG, PROTOCOL, ENTITY -> null;
      case WORD, HWORD, HWORD_PART -> configuration;
      case ASCIIWORD, ASCIIHWORD, HWORD_ASCIIPART ->
          configuration.name().equals("russian") || configuration.name().equals("hindi")
              ? Language.ENGLISH
              : configuration;
      default -> Language.SIMPLE;
    };
  }

  /// Returns whether the token's parts follow it as tokens of their own.
  boolean isCompound() {
    return this == URL || this == NUMHWORD || this == ASCIIHWORD || this == HWORD;
  }
}
