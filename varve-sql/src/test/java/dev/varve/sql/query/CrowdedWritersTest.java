package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.Varve;
import dev.varve.kv.ByteSize;
import dev.varve.kv.StoreOptions;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class CrowdedWritersTest {
  @Test
  void small_transactions_that_together_exceed_the_budget_spill(@TempDir Path directory) {
    StoreOptions options = StoreOptions.defaults().withMemory(ByteSize.ofBytes(64 << 20));
    try (TestDatabase db = new TestDatabase(Database.owning(Varve.open(directory, options)))) {
      db.run("CREATE TABLE t (body text)");
      List<Session> writers = Stream.generate(db.database::session).limit(128).toList();
      for (Session writer : writers) {
        writer.execute("BEGIN").close();
        writer.execute("INSERT INTO t SELECT md5(i::text) FROM generate_series(1, 5000) i").close();
      }
      for (Session writer : writers) {
        writer.execute("COMMIT").close();
        writer.close();
      }
      assertEquals("640000", db.text("SELECT count(*) FROM t"));
    }
  }
}
