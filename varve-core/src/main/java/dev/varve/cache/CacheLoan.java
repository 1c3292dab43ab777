package dev.varve.cache;

import java.util.concurrent.atomic.AtomicLong;

/// Shrinks a budget's caches in favour of memory that a job uses outside that budget. The budget
/// treats the loan as one more cache and can take it back, so it never delays or rejects a write.
///
/// @threads one borrower; the budget reclaims from any thread
public final class CacheLoan implements MemoryReclaimer, AutoCloseable {
  private final MemoryBudget budget;
  private final AtomicLong held = new AtomicLong();

  private CacheLoan(MemoryBudget budget) {
    this.budget = budget;
  }

  /// Returns an empty loan from `budget`.
  public static CacheLoan from(MemoryBudget budget) {
    CacheLoan loan = new CacheLoan(budget);
    budget.register(loan);
    return loan;
  }

  /// Raises the loan to `bytes`, or as far as the free memory and the caches allow.
  public void raiseTo(long bytes) {
    long missing = bytes - held.get();
    if (missing > 0) {
      long taken =
          budget.fits(missing)
              ? missing
              : Math.clamp(budget.bytesMax() - budget.used(), 0, missing);
      budget.use(taken);
      held.addAndGet(taken);
    }
  }

  @Override
  public long reclaim(long bytes) {
    long freed = Math.min(bytes, held.getAndUpdate(now -> Math.max(0, now - bytes)));
    budget.use(-freed);
    return freed;
  }

  @Override
  public long cachedBytes() {
    return held.get();
  }

  @Override
  public void close() {
    long _ = reclaim(Long.MAX_VALUE);
    budget.unregister(this);
  }
}
