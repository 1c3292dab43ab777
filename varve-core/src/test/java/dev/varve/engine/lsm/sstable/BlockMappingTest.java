package dev.varve.engine.lsm.sstable;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.base.Clock;
import dev.varve.fs.OpenMode;
import dev.varve.fs.OsFileSystem;
import dev.varve.fs.StoreFile;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "sstables are not mapped there")
class BlockMappingTest {
  private static final int BLOCK = 5000;

  private final byte[] content = new byte[100 * BLOCK];
  private final byte[] block = new byte[BLOCK];
  private final Clock stopped =
      new Clock() {
        @Override
        public long nanos() {
          return 0;
        }

        @Override
        public long wallMillis() {
          return 0;
        }
      };

  private Path path;

  @BeforeEach
  void write(@TempDir Path directory) throws IOException {
    new SplittableRandom(1).nextBytes(content);
    path = Files.write(directory.resolve("table"), content);
  }

  private BlockMapping warm(StoreFile file) {
    BlockMapping mapping =
        new BlockMapping(
            file,
            stopped,
            (_, offset, copy, size) ->
                Arrays.equals(content, (int) offset, (int) offset + size, copy, 0, size));
    for (int i = 0; i < BlockMapping.SCORE_MIN; i++) {
      assertFalse(copies(mapping, 0));
      mapping.noteRead(0);
    }
    return mapping;
  }

  private boolean copies(BlockMapping mapping, int number) {
    return mapping.copy(BlockType.DATA, (long) number * BLOCK, block, BLOCK);
  }

  @Test
  void the_mapping_is_used_while_reads_are_fast() throws IOException {
    try (StoreFile file = OsFileSystem.INSTANCE.open(path, OpenMode.READ)) {
      BlockMapping mapping = warm(file);
      assertTrue(copies(mapping, 7));
      assertArrayEquals(Arrays.copyOfRange(content, 7 * BLOCK, 8 * BLOCK), block);
      int mapped = 0;
      for (int i = 0; i < 5000; i++) {
        mapping.noteRead(i % 20 == 0 ? -5_000_000 : 0);
        mapped += copies(mapping, 7) ? 1 : 0;
      }
      assertEquals(0, mapped, "a twentieth of the reads go to the disk");
      for (int i = 0; i < BlockMapping.SCORE_MIN; i++) {
        mapping.noteRead(0);
      }
      assertTrue(copies(mapping, 8));
      mapping.close();
      assertFalse(copies(mapping, 8));
    }
  }

  /// An I/O error raises the same signal as a read past the end. The many copies before it have the
  /// method compiled in the later rounds.
  @Test
  void a_fault_leaves_the_read_to_the_file_and_throws_nothing_later() throws Exception {
    for (int round = 0; round < Integer.getInteger("varve.rounds", 20); round++) {
      Files.write(path, content);
      try (StoreFile file = OsFileSystem.INSTANCE.open(path, OpenMode.READ)) {
        BlockMapping mapping = warm(file);
        for (int i = 0; i < 2000; i++) {
          assertTrue(copies(mapping, 50));
        }
        try (RandomAccessFile other = new RandomAccessFile(path.toFile(), "rw")) {
          other.setLength(round % 2 == 0 ? 0 : 50L * BLOCK + 10);
        }
        assertFalse(copies(mapping, 50));
        assertFalse(copies(mapping, 0));
        Thread.sleep(1);
        mapping.close();
      }
    }
  }
}
