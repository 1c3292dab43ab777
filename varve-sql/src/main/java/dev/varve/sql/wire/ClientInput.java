package dev.varve.sql.wire;

import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/// A client's input, for which a statement can stop waiting without closing the connection.
public abstract class ClientInput extends InputStream {
  /// The time between two runs of the check.
  protected static final int CHECK_MILLIS = 20;

  /// Creates an input without a check.
  protected ClientInput() {}

  /// Sets what runs repeatedly during a read, and may end it with an exception.
  public abstract void checkWith(@Nullable Runnable check);

  @Override
  public abstract int read(byte[] bytes, int offset, int length) throws IOException;

  @Override
  public final int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }
}
