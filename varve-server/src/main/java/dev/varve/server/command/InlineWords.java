package dev.varve.server.command;

import dev.varve.server.reply.CommandException;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/// Splits an inline command into words, with the quotes and escapes of `redis-cli`.
public final class InlineWords {
  private final byte[] line;
  private final ByteArrayOutputStream word = new ByteArrayOutputStream();
  private int at;

  private InlineWords(byte[] line) {
    this.line = line;
  }

  /// Returns the words, or throws [CommandException] for unbalanced quotes.
  public static List<byte[]> split(byte[] line) {
    InlineWords reader = new InlineWords(line);
    List<byte[]> words = new ArrayList<>();
    for (; reader.at < line.length; reader.at++) {
      if (!reader.atSeparator()) {
        words.add(reader.readWord());
      }
    }
    return words;
  }

  private boolean atSeparator() {
    return at == line.length || line[at] == ' ' || (line[at] >= '\t' && line[at] <= '\r');
  }

  private byte[] readWord() {
    word.reset();
    while (!atSeparator()) {
      byte next = line[at++];
      if (next == '"' || next == '\'') {
        readQuoted(next);
      } else {
        word.write(next);
      }
    }
    return word.toByteArray();
  }

  private void readQuoted(byte quote) {
    while (at < line.length && line[at] != quote) {
      byte next = line[at++];
      boolean escapes = next == '\\' && at < line.length && (quote == '"' || line[at] == quote);
      word.write(escapes ? readEscape() : next);
    }
    if (at++ == line.length || !atSeparator()) {
      throw CommandException.error("Protocol error: unbalanced quotes in request");
    }
  }

  private int readEscape() {
    byte code = line[at++];
    if (code == 'x'
        && at + 1 < line.length
        && HexFormat.isHexDigit(line[at])
        && HexFormat.isHexDigit(line[at + 1])) {
      return (HexFormat.fromHexDigit(line[at++]) << 4) | HexFormat.fromHexDigit(line[at++]);
    }
    int index = "nrtba".indexOf(code);
    return index < 0 ? code : "\n\r\t\b\7".charAt(index);
  }
}
