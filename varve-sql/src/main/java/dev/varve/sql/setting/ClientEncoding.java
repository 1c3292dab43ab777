package dev.varve.sql.setting;

import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.Locale;

/// The values of `client_encoding`. In all of them a byte below 128 is an ASCII character.
public enum ClientEncoding {
  UTF8("UTF-8"),
  LATIN1("ISO-8859-1"),
  LATIN2("ISO-8859-2"),
  LATIN9("ISO-8859-15"),
  KOI8R("KOI8-R"),
  WIN1250("windows-1250"),
  WIN1251("windows-1251"),
  WIN1252("windows-1252"),
  /// No conversion, so the bytes are UTF-8. Drivers then leave text undecoded.
  SQL_ASCII("UTF-8");

  static final Setting.Format<ClientEncoding> FORMAT =
      Setting.Format.of(ClientEncoding::named, ClientEncoding::name);

  private final String charset;

  ClientEncoding(String charset) {
    this.charset = charset;
  }

  /// Returns the character set.
  public Charset charset() {
    return Charset.forName(charset);
  }

  private static ClientEncoding named(String text) {
    String name = letters(text).replaceFirst("^UNICODE$", "UTF8");
    for (ClientEncoding encoding : values()) {
      if (name.equals(letters(encoding.name())) || name.equals(letters(encoding.charset))) {
        return encoding;
      }
    }
    throw new IllegalArgumentException("one of " + Arrays.toString(values()));
  }

  private static String letters(String text) {
    return text.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "");
  }
}
