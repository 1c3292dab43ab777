package dev.varve.search;

import static dev.varve.search.index.Manifests.isObsolete;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.sql.session.Database;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Indexes whose manifest names an earlier format. The releases' fixtures have real ones.
@Tag("slow")
final class ConversionTest {
  static final List<String> INDEXES = List.of("words", "near");

  @TempDir Path directory;

  @BeforeEach
  void create() {
    createOldIndexes(() -> new Sql(Database.open(directory)));
  }

  static void createOldIndexes(Supplier<Sql> open) {
    try (Sql sql = open.get()) {
      Notes.create(sql);
      Notes.insert(sql, 300);
      INDEXES.forEach(sql::optimize);
    }
    try (Sql sql = open.get()) {
      for (String index : INDEXES) {
        byte[] key = sql.keys(index, 1).from();
        sql.stored().put(key, ByteBuffer.wrap(sql.stored().get(key)).putInt(0, 1).array());
      }
    }
  }

  @Test
  void a_read_only_store_answers_from_the_rows() {
    try (Sql sql = new Sql(Database.owning(Varve.builder(directory).readOnly().open()))) {
      Notes.compare(sql);
      assertEquals("5", sql.run("SELECT id FROM t WHERE KNN_SEARCH(v, [5, 3], 1)"));
      assertEquals(
          "4", sql.run("SELECT id FROM t ORDER BY MATCH(s) AGAINST('w4') DESC, id LIMIT 1"));
      assertTrue(INDEXES.stream().allMatch(index -> isObsolete(sql, index)));
    }
  }

  @Test
  void a_brief_process_converts_what_it_has_used() {
    try (Sql sql = new Sql(Database.open(directory))) {
      Random random = new Random(1);
      for (int i = 0; i < 5; i++) {
        Notes.compare(sql);
        Notes.change(sql, random);
      }
    }
    try (Sql sql = new Sql(Database.open(directory))) {
      assertTrue(INDEXES.stream().noneMatch(index -> isObsolete(sql, index)));
      Notes.compare(sql);
      sql.verify();
    }
  }
}
