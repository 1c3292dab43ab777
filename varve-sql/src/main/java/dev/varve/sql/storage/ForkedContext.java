package dev.varve.sql.storage;

import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.storage.row.Entries;
import java.time.Instant;
import java.util.BitSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The context of one of the threads that run a statement. The session's state does not change
/// while forks work, so they read it freely, and take turns for the few things that they change.
final class ForkedContext extends StatementContext {
  private final StatementContext parent;
  private final Set<Runnable> parentCleanups;
  private final Runnable closer = this::close;

  ForkedContext(StatementContext parent) {
    super(parent, parent.view.share(), parent.schema());
    this.parent = parent;
    parentCleanups = parent.cleanups();
    parentCleanups.add(closer);
  }

  @Override
  public void close() {
    parentCleanups.remove(closer);
    super.close();
  }

  @Override
  public Entries entries(Space space, KeyRange range, boolean reverse) {
    return view.entries(space, range, reverse);
  }

  @Override
  byte @Nullable [] read(Space space, byte[] key, @Nullable BitSet slots) {
    return view.get(space, key, slots);
  }

  @Override
  void observe(Space space) {}

  @Override
  StatementContext unforked() {
    return parent.unforked();
  }

  @Override
  public void charge(long bytes) {
    synchronized (transaction.memory) {
      super.charge(bytes);
    }
  }

  @Override
  public void notice(Notice notice) {
    synchronized (transaction.memory) {
      super.notice(notice);
    }
  }

  @Override
  public Instant now() {
    synchronized (transaction.memory) {
      return super.now();
    }
  }
}
