package dev.varve.sql.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.format.FormatPage;
import java.util.BitSet;
import java.util.Random;
import org.junit.jupiter.api.Test;

class StagedWritesTest {
  @Test
  void a_write_has_the_documented_bytes() {
    WriteSet.Version older = new WriteSet.Version(null, 1, 0, 295, null);
    WriteSet.Version version = new WriteSet.Version(new byte[] {'a'}, 2, 0, 300, older);
    FormatPage.read("sql-staging").require("write", StagedWrites.encode(WriteSet.WRITE, version));
  }

  @Test
  void undone_ranges_match_a_set_of_positions() {
    Random random = new Random(1);
    StagedWrites writes = new StagedWrites(1, new long[0]);
    BitSet undone = new BitSet();
    for (int end = 5; end < 600; end += random.nextInt(12)) {
      int start = Math.max(0, end - 1 - random.nextInt(10));
      writes.undo(start, end);
      undone.set(start, end);
      for (int position = 0; position <= end; position++) {
        assertEquals(undone.get(position), writes.isUndone(position));
      }
    }
  }
}
