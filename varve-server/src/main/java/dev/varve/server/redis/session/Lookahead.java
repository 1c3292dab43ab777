package dev.varve.server.redis.session;

import dev.varve.server.command.Args;
import dev.varve.server.datatype.Database;
import dev.varve.server.tuning.Shortcut;
import java.util.Arrays;

/// Tells a database what a pipeline is about to read, so that the waits for main memory overlap.
///
/// It guesses from the positions of words, since a wrong guess only wastes a little time.
final class Lookahead {
  private static final int WORD_BYTES_MAX = 128;

  private final RedisService service;

  Lookahead(RedisService service) {
    this.service = service;
  }

  /// Announces the keys of the next requests or, if they share one, their members. Returns how many
  /// requests that covers.
  int announce(ClientSession session, Iterable<Args> requests) {
    if (session.multi != null
        || (service.partitions != null && service.partitions.isSharded())
        || !service.tuning.allows(Shortcut.LOOKAHEAD)) {
      return Database.PREFETCH_MAX;
    }
    // New arrays cost less than the collector's write barrier for old ones.
    byte[][] keys = new byte[Database.PREFETCH_MAX][];
    byte[][] thirdWords = new byte[keys.length][];
    byte[][] lastWords = new byte[keys.length][];
    int seen = 0;
    int keyCount = 0;
    int memberCount = 0;
    for (Args request : requests) {
      if (request.size() > 1 && request.get(1).length <= WORD_BYTES_MAX) {
        if (keyCount == 0 || !Arrays.equals(request.get(1), keys[keyCount - 1])) {
          keys[keyCount++] = request.get(1);
        }
        if (keyCount == 1 && request.size() > 2) {
          thirdWords[memberCount] = shortWord(request, 2);
          lastWords[memberCount++] = shortWord(request, request.size() - 1);
        }
      }
      if (++seen == keys.length) {
        break;
      }
    }
    Database database = service.databases.get(session.database);
    if (keyCount > 1) {
      database.prefetch(keys, keyCount);
    } else if (memberCount > 1) {
      database.prefetchMembers(keys[0], thirdWords, lastWords, memberCount);
    }
    return seen;
  }

  /// Returns the key in place of a long word, which would be copied in vain.
  private static byte[] shortWord(Args request, int index) {
    return request.get(request.get(index).length <= WORD_BYTES_MAX ? index : 1);
  }
}
