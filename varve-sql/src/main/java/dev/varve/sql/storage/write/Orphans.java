package dev.varve.sql.storage.write;

import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.tuning.Shortcut;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Tests the rows of a table against a foreign key, in a statement's snapshot.
@NullMarked
public final class Orphans {

  private static final int KEY_OVERHEAD = 112;

  private final StatementContext context;
  private final Table child;

  /// The key that is tested.
  public final ForeignKey key;

  /// The first parent keys that were found, since most parents have many children.
  private final Set<ByteBuffer> found = new HashSet<>();

  private final long bytesMax;
  private long charged;

  /// Prepares the tests of one scan.
  ///
  /// @param memoryBytes how much it may charge to the statement for the parents that it remembers
  public Orphans(StatementContext context, Table child, ForeignKey key, long memoryBytes) {
    this.context = context;
    this.child = child;
    this.key = key;
    bytesMax = context.tuning().allows(Shortcut.KNOWN_PARENTS) ? memoryBytes : 0;
  }

  /// Returns the bytes that the remembered parents take.
  public long charged() {
    return charged;
  }

  /// Returns whether a row violates the key.
  public boolean test(@Nullable Object[] row) {
    if (Keys.hasNull(row, key.columns())) {
      return ParentKeys.mixesNulls(key, row);
    }
    ForeignKey routed = ParentKeys.routed(context.schema(), child, key, row);
    byte[] parent = ParentKeys.parentKey(context.schema(), child, routed, row);
    if (found.contains(ByteBuffer.wrap(parent))) {
      return false;
    }
    Space space = context.schema().table(routed.parentId()).index(routed.parentIndexId()).space();
    if (context.read(space, parent) == null) {
      return true;
    }
    long bytes = (long) KEY_OVERHEAD + parent.length;
    if (charged + bytes <= bytesMax) {
      context.charge(bytes);
      charged += bytes;
      found.add(ByteBuffer.wrap(parent));
    }
    return false;
  }
}
