package dev.varve.server.datatype;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Compares the tree with a list, using items large enough for three levels and more.
@Tag("slow")
class PageTreeTest {
  @ParameterizedTest
  @CsvSource({"true, 0", "true, 400", "true, 3000", "false, 0", "false, 400"})
  void behaves_like_a_list_and_frees_its_pages(boolean sorted, int sharedPrefix) {
    MemoryShard shard = new MemoryShard();
    Parts parts = shard.databases().get(0).entry(new byte[1]).parts();
    PageTree tree = new PageTree(parts, Packed.EMPTY, sorted);
    List<byte[]> model = new ArrayList<>();
    Random random = new Random(sharedPrefix);
    int height = 0;
    for (int step = 0; step < 3000 || !model.isEmpty(); step++) {
      int from = Math.clamp(random.nextInt(-50, model.size() + 50), 0, model.size());
      int to =
          Math.min(model.size(), from + 1 + (random.nextInt(100) == 0 ? random.nextInt(200) : 0));
      if (step < 3000 && random.nextInt(5) > 0) {
        byte[] item = new byte[sharedPrefix + random.nextInt(8, 400)];
        Bytes.putLong(item, sharedPrefix, random.nextLong());
        int index = sorted ? ~Collections.binarySearch(model, item, Arrays::compareUnsigned) : from;
        tree.insert(sorted ? tree.rank(item) : index, item);
        model.add(index, item);
      } else if (!sorted && from < to && random.nextBoolean()) {
        model.set(from, new byte[random.nextInt(3000)]);
        tree.set(from, model.get(from));
      } else {
        tree.remove(from, to);
        model.subList(from, to).clear();
      }
      parts.flush();
      shard.databases().begin(shard.now);
      tree = new PageTree(parts, tree.root(), sorted);
      height = Math.max(height, tree.root().tag());
      assertRange(model, tree, random.nextInt(model.size() + 1), random.nextBoolean());
    }
    assertTrue(height >= 2, "height " + height);
    assertEquals(0, shard.settle());
  }

  private static void assertRange(List<byte[]> model, PageTree tree, int from, boolean reverse) {
    assertEquals(model.size(), tree.size());
    List<byte[]> expected = model.subList(from, Math.min(model.size(), from + 20));
    List<byte[]> actual = new ArrayList<>();
    tree.visit(from, from + expected.size(), reverse, actual::add);
    assertTrue(
        Arrays.deepEquals(expected.toArray(), (reverse ? actual.reversed() : actual).toArray()));
    if (!expected.isEmpty()) {
      assertArrayEquals(expected.getFirst(), tree.get(from));
    }
  }
}
