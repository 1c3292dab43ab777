package dev.varve.store.state;

import dev.varve.kv.FormatException;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.UsageException;
import java.nio.file.Path;
import java.util.function.Function;

/// Converts options to and from the text that files hold.
///
/// @threads stateless
public final class StoredOptions {
  private StoredOptions() {}

  /// Returns the text for the catalog. The default memory is left out, because it follows the heap
  /// of whichever process opens the store. So is an unset `checkpoint-after`, which follows the
  /// memory.
  public static String text(StoreOptions options) {
    String text =
        options.toText().replace("\nmemory=" + StoreOptions.defaults().memory() + "\n", "\n");
    return options.usesDefaultCheckpoint()
        ? text.replace("\ncheckpoint-after=" + options.checkpointAfter() + "\n", "\n")
        : text;
  }

  /// Parses options whose checksum was valid.
  ///
  /// @throws FormatException when this version does not know a name or value
  public static <T> T parse(Path file, String text, Function<String, T> parser) {
    try {
      return parser.apply(text);
    } catch (UsageException | ArithmeticException | NumberFormatException e) {
      FormatException unknown =
          new FormatException(
              file,
              file
                  + " holds an option that this version of Varve does not support ("
                  + e.getMessage()
                  + "). Nothing was changed; use the version that wrote it, or a newer one");
      unknown.addSuppressed(e);
      throw unknown;
    }
  }
}
