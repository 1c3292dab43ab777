package dev.varve.server.redis.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.server.reply.CommandException;
import java.util.Arrays;
import java.util.List;

/// The first line of a script or library, as in `#!lua flags=no-writes`.
///
/// @param body the source with that line emptied, so that line numbers stay
record Shebang(String engine, List<String> options, byte[] body) {
  static boolean starts(byte[] source) {
    return source.length >= 2 && source[0] == '#' && source[1] == '!';
  }

  /// Splits a source that [#starts] with a shebang.
  ///
  /// @param malformed the error if no line follows
  static Shebang of(byte[] source, String malformed) {
    for (int end = 2; end < source.length; end++) {
      if (source[end] == '\n') {
        List<String> words = List.of(new String(source, 2, end - 2, ISO_8859_1).split("\\s+", 0));
        return new Shebang(
            words.isEmpty() ? "" : words.getFirst(),
            words.stream().skip(1).toList(),
            Arrays.copyOfRange(source, end, source.length));
      }
    }
    throw CommandException.error(malformed);
  }
}
