package dev.varve.store.state;

import dev.varve.kv.LimitException;
import dev.varve.kv.Limits;
import dev.varve.kv.UsageException;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/// The names of keyspaces: those of users, and those in which a store keeps what is its own. These
/// are in the log, in files and in the catalog like all others, and users never see them.
///
/// @threads stateless
public final class OwnKeyspaces {
  /** Prepared transactions. */
  public static final String PREPARED = "varve:prepared";

  /** The codecs of typed maps. */
  public static final String CODECS = "varve:codecs";

  /** Named snapshots. */
  public static final String SNAPSHOTS = "varve:snapshots";

  /** Begins the names of those that hold what another one was at a snapshot; a number follows. */
  public static final String IMAGE = "varve:image:";

  private static final String PREFIX = "varve:";

  private OwnKeyspaces() {}

  /// Whether it is one of the store's own.
  public static boolean isOwn(String name) {
    return name.startsWith(PREFIX);
  }

  /// Checks that a user may call a keyspace so.
  ///
  /// @throws LimitException when the name is empty or too long
  /// @throws UsageException when it is no text, or one of the store's own
  public static void checkUsers(String name) {
    checkText(name);
    requireUsers(name);
  }

  /// Checks that a name is valid text within the length limit.
  public static void checkText(String name) {
    int length;
    try {
      length = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(name)).limit();
    } catch (CharacterCodingException e) {
      throw new UsageException("a keyspace's name must be encodable as UTF-8", e);
    }
    if (length < 1 || length > Limits.NAME_BYTES_MAX) {
      throw new LimitException(
          "a keyspace's name must have 1 to "
              + Limits.NAME_BYTES_MAX
              + " bytes in UTF-8, this one has "
              + length);
    }
  }

  /// Checks that a name is none of the store's own.
  ///
  /// @throws UsageException when it is
  public static void requireUsers(String name) {
    if (isOwn(name)) {
      throw new UsageException(
          "names that begin with '" + PREFIX + "' are reserved; choose another");
    }
  }
}
