package dev.varve.cli.input;

import dev.varve.cli.text.Amounts;
import dev.varve.kv.UsageException;
import java.io.InputStream;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Limits what an archive, a workbook or a Zstandard stream may expand to.
///
/// @param packed returns the size of the input, or how much of a pipe was read so far
/// @param given the user's limit in bytes, or null for the default
public record Expansion(LongSupplier packed, @Nullable Long given) {
  private static final long BYTES_MIN = 256L << 20;
  private static final int RATIO_MAX = 200;

  /// Returns the limit in bytes.
  public long limit() {
    return given != null ? given : Math.max(BYTES_MIN, RATIO_MAX * packed.getAsLong());
  }

  /// Throws if this many bytes exceed the limit.
  public void check(long bytes) {
    if (bytes > limit()) {
      throw exceeded();
    }
  }

  /// Returns the error for an input that exceeds the limit.
  public UsageException exceeded() {
    return new UsageException(
        "the input expands to more than "
            + Amounts.bytes(limit())
            + "; unpack it first, or raise the limit with load --max-expanded-size");
  }

  /// Returns a stream that throws once it has delivered more than the limit.
  public InputStream guard(InputStream expanded) {
    return new CountingInput(expanded, this::check);
  }
}
