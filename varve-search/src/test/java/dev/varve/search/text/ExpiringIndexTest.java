package dev.varve.search.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.search.index.SegmentPolicy;
import dev.varve.search.index.Tenants;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.apache.lucene.document.LongPoint;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.SerialMergeScheduler;
import org.apache.lucene.store.ByteBuffersDirectory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class ExpiringIndexTest {
  private static long number(Statement sql, String query) throws SQLException {
    try (ResultSet result = sql.executeQuery(query)) {
      assertTrue(result.next());
      return result.getLong(1);
    }
  }

  @Test
  void a_row_that_outlives_its_segment_does_not_keep_the_deleted_ones() throws IOException {
    IndexWriterConfig config =
        new IndexWriterConfig()
            .setMergePolicy(
                new SegmentPolicy(
                    new TextLayout(TextAnalyzer.standard(), new Tenants(false), List.of(1)),
                    1 << 20,
                    true))
            .setMergeScheduler(new SerialMergeScheduler());
    try (IndexWriter writer = new IndexWriter(new ByteBuffersDirectory(), config)) {
      for (long n = 0; n < 300; n++) {
        writer.addDocument(List.of(new LongPoint("n", n)));
        if (n % 100 == 99) {
          writer.commit();
        }
      }
      writer.deleteDocuments(LongPoint.newRangeQuery("n", 1, 90));
      writer.commit();
      assertEquals(300, writer.getDocStats().maxDoc, "the oldest segment may still empty");
      writer.deleteDocuments(LongPoint.newRangeQuery("n", 1, 110));
      writer.commit();
      assertEquals(201, writer.getDocStats().maxDoc);
    }
  }

  @Test
  @Tag("slow")
  void the_index_of_a_capped_series_follows_eviction_and_can_be_optimized() throws SQLException {
    try (Connection db = DriverManager.getConnection("jdbc:varve:mem:");
        Statement sql = db.createStatement()) {
      sql.execute(
          "CREATE TABLE t (ts TIMESTAMP, n INT, note TEXT, b BYTEA) TIMESERIES(ts)"
              + " WITH (max_size = '1MiB')");
      sql.execute("CREATE TEXT INDEX t_note ON t (note)");
      for (int first = 0; first < 3600; first += 300) {
        sql.execute(
            ("INSERT INTO t SELECT timestamp_secs(g), g, 'word' || g % 3,"
                    + " repeat(md5(g::text), 20)::bytea FROM generate_series(")
                + first
                + ", "
                + (first + 299)
                + ") g");
        assertEquals(
            number(sql, "SELECT sum(n) FROM t WHERE n % 3 = 1"),
            number(sql, "SELECT sum(n) FROM t WHERE MATCH(note) AGAINST('word1')"));
      }
      assertTrue(number(sql, "SELECT min(n) FROM t") > 1000);
      assertEquals(1, number(sql, "SELECT optimize_index('t_note')"));
    }
  }
}
