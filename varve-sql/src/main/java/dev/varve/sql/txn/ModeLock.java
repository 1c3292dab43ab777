package dev.varve.sql.txn;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A lock that sessions hold in [LockMode]s, for a table or an advisory key.
///
/// Conflicting requests are granted in order of arrival, so a stream of writers cannot starve a
/// stronger request. A session that already holds the lock skips the queue, which may be waiting
/// for it.
///
/// @threads safe
public final class ModeLock {
  /// One grant of the lock.
  public final class Hold {
    private final LockOwner owner;
    private final LockMode mode;
    private boolean waited;
    private boolean released;

    private Hold(LockOwner owner, LockMode mode) {
      this.owner = owner;
      this.mode = mode;
    }

    /// Returns whether the request had to wait.
    public boolean waited() {
      return waited;
    }

    /// Returns whether this still holds the given lock in the given mode.
    public boolean is(ModeLock lock, LockMode wanted) {
      return !released && lock == ModeLock.this && mode == wanted;
    }

    /// Gives up the grant.
    public void release() {
      assert !released : "released a lock twice";
      released = true;
      synchronized (ModeLock.this) {
        holds.remove(this);
        if (!queue.isEmpty()) {
          ModeLock.this.notifyAll();
        }
      }
    }
  }

  private final List<Hold> holds = new ArrayList<>(0);
  private final List<Hold> queue = new ArrayList<>(0);

  /// A grant or a waiting request.
  public record Claim(Activity session, LockMode mode, boolean granted) {}

  /// Returns the grants, followed by the waiting requests.
  public synchronized List<Claim> claims() {
    List<Claim> claims = new ArrayList<>(0);
    holds.forEach(hold -> claims.add(new Claim(hold.owner.activity(), hold.mode, true)));
    queue.forEach(hold -> claims.add(new Claim(hold.owner.activity(), hold.mode, false)));
    return claims;
  }

  /// Takes the lock, or returns null if that would have to wait.
  public synchronized @Nullable Hold tryAcquire(LockOwner owner, LockMode mode) {
    Hold request = new Hold(owner, mode);
    if (!blockers(request).isEmpty()) {
      return null;
    }
    holds.add(request);
    return request;
  }

  /// Takes the lock from a holder that is about to release it.
  public synchronized Hold inherit(LockOwner owner, LockMode mode) {
    holds.add(new Hold(owner, mode));
    return holds.getLast();
  }

  /// Takes the lock, and waits for it if necessary.
  public synchronized Hold acquire(LockOwner owner, LockMode mode, LockWaits waits) {
    Hold request = new Hold(owner, mode);
    if (!blockers(request).isEmpty()) {
      request.waited = true;
      queue.add(request);
      try {
        waits.await(
            owner,
            this,
            System.nanoTime(),
            () -> blockers(request),
            () -> conflicts(holds, request).isEmpty());
      } finally {
        queue.remove(request);
        notifyAll();
      }
    }
    assert conflicts(holds, request).isEmpty() : "granted " + mode + " despite a conflict";
    holds.add(request);
    return request;
  }

  /// Waits until no other session holds `ACCESS EXCLUSIVE`, and returns whether one did.
  public synchronized boolean awaitReadable(LockOwner owner, LockWaits waits) {
    Hold request = new Hold(owner, LockMode.ACCESS_SHARE);
    if (conflicts(holds, request).isEmpty()) {
      return false;
    }
    waits.await(owner, this, System.nanoTime(), () -> conflicts(holds, request));
    return true;
  }

  private List<LockOwner> blockers(Hold request) {
    List<LockOwner> holders = conflicts(holds, request);
    if (!holders.isEmpty()
        || queue.isEmpty()
        || holds.stream().anyMatch(hold -> hold.owner == request.owner)) {
      return holders;
    }
    return conflicts(queue, request);
  }

  /// Returns the owners of the conflicting entries before the request.
  private static List<LockOwner> conflicts(List<Hold> entries, Hold request) {
    List<LockOwner> owners = new ArrayList<>(0);
    for (int i = 0; i < entries.size() && entries.get(i) != request; i++) {
      Hold other = entries.get(i);
      if (other.owner != request.owner && other.mode.conflictsWith(request.mode)) {
        owners.add(other.owner);
      }
    }
    return owners;
  }
}
