package dev.varve.sql.txn;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The values that open transactions have added to the index of an exclusion constraint. A claim
/// counts only while its transaction holds its lock, so a rollback need not remove it.
///
/// @threads safe
public final class ExclusionClaims {
  /// @param group the key of the parts in which conflicting rows are equal
  /// @param lock a key that no entry or other claim has
  @SuppressWarnings("ArrayRecordComponent") // Claims are equal only to themselves.
  public record Claim(WriteSet owner, byte[] group, byte[] lock, @Nullable Object[] values) {}

  private final Map<WriteSet, List<Claim>> claims = new HashMap<>();
  private long lastNumber;

  public synchronized long nextNumber() {
    return ++lastNumber;
  }

  public synchronized int count(WriteSet owner) {
    return claims.getOrDefault(owner, List.of()).size();
  }

  /// Adds a claim and returns null, or returns another transaction's claim that conflicts with it.
  public synchronized @Nullable Claim add(Claim claim, Predicate<@Nullable Object[]> conflicts) {
    for (Map.Entry<WriteSet, List<Claim>> each : claims.entrySet()) {
      if (each.getKey() != claim.owner) {
        for (Claim other : each.getValue()) {
          if (Arrays.equals(other.group, claim.group) && conflicts.test(other.values)) {
            return other;
          }
        }
      }
    }
    claims.computeIfAbsent(claim.owner, _ -> new ArrayList<>()).add(claim);
    return null;
  }

  public synchronized List<Claim> of(WriteSet owner) {
    return List.copyOf(claims.getOrDefault(owner, List.of()));
  }

  /// Adds a claim of a prepared transaction, which may be from before a restart.
  public synchronized void inherit(Claim claim) {
    lastNumber =
        Math.max(lastNumber, ByteBuffer.wrap(claim.lock).getLong(claim.lock.length - Long.BYTES));
    claims.computeIfAbsent(claim.owner, _ -> new ArrayList<>()).add(claim);
  }

  public synchronized void remove(Claim claim) {
    List<Claim> list = claims.get(claim.owner);
    if (list != null) {
      list.remove(claim);
    }
  }

  public synchronized void removeAll(WriteSet owner) {
    claims.remove(owner);
  }
}
