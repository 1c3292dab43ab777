package dev.varve.engine.btree;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.codec.BlockCodecs;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// Pages read in place.
final class PageViewTest {
  /**
   * Prefix "p". Key "pa" has values at 9 and 4; key "pb" has a tombstone at 12 and a value at 6.
   */
  private static final byte[] REVISIONS = {
    1, 2, 1, 'p', 1, 2, 'a', 9, 3, 'N', 4, 3, 'O', 1, 2, 'b', 12, 0, 6, 5, 'x', 'y'
  };

  private static byte[] page(byte[] plain) {
    byte[] page = new byte[plain.length + 2];
    page[0] = BlockCodecs.NONE;
    page[1] = (byte) plain.length;
    System.arraycopy(plain, 0, page, 2, plain.length);
    return page;
  }

  private static boolean open(PageView view, byte[] page) {
    return view.open(page, 0, page.length);
  }

  private static byte[] value(PageView view, int rank) {
    int from = view.value(rank);
    return Arrays.copyOfRange(view.array(), from, from + view.valueLength(rank));
  }

  @Test
  void shows_the_newest_revision_that_the_snapshot_sees() {
    for (int sequence = 6; sequence < 12; sequence++) {
      PageView view = new PageView(sequence);
      assertTrue(open(view, page(REVISIONS)));
      assertEquals(2, view.keys());
      assertArrayEquals(new byte[] {'p'}, view.prefix());
      assertArrayEquals(new byte[] {(byte) (sequence < 9 ? 'O' : 'N')}, value(view, 0));
      assertArrayEquals(new byte[] {'x', 'y'}, value(view, 1));
    }
  }

  @Test
  void declines_a_page_with_a_key_that_is_absent_from_the_snapshot() {
    assertFalse(open(new PageView(5), page(REVISIONS)));
    assertFalse(open(new PageView(12), page(REVISIONS)));
  }

  @Test
  void never_points_outside_a_malformed_page() {
    SplittableRandom random = new SplittableRandom(1);
    byte[] simple = {0, 2, 0, 1, 'a', 3, 'v', 2, 'b', 'c', 1};
    PageView view = new PageView(10);
    int accepted = 0;
    for (int i = 0; i < 50_000; i++) {
      byte[] page = page(random.nextBoolean() ? simple : REVISIONS);
      for (int changes = random.nextInt(3); changes >= 0; changes--) {
        page[random.nextInt(page.length)] = (byte) random.nextInt(random.nextBoolean() ? 8 : 256);
      }
      if (open(view, page)) {
        accepted++;
        for (int rank = 0; rank < view.keys(); rank++) {
          assertTrue(view.suffixLength(rank) >= 0 && view.valueLength(rank) >= 0);
          assertTrue(view.suffix(rank) + view.suffixLength(rank) < view.value(rank));
          assertTrue(view.value(rank) + view.valueLength(rank) <= page[1]);
        }
      }
    }
    assertTrue(accepted > 100, accepted + " pages accepted");
  }
}
