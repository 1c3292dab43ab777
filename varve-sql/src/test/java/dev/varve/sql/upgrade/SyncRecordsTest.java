package dev.varve.sql.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SyncRecordsTest {
  private static final HexFormat HEX = HexFormat.of();

  @Test
  void losses_and_names_gain_their_last_fields() {
    String counts = "0000000000000007" + "0000000000000002";
    assertEquals(
        "02" + counts + "8000000000000000",
        HEX.formatHex(SyncRecords.losses(HEX.parseHex("01" + counts))));
    String name = "11".repeat(33);
    assertEquals(
        "02" + name + "00".repeat(12), HEX.formatHex(SyncRecords.name(HEX.parseHex("01" + name))));
  }

  @ParameterizedTest
  @CsvSource({
    "ALTER TABLE t ADD c int, a > 0|a|0|0|b|1|0|m|-2|0",
    "ALTER TABLE t RENAME b TO c, a > 0|a|0|0|b|-2|0|m|-2|0",
    "ALTER TABLE t DROP b, a > 0|a|-2|0|b|-2|0|m|-2|0"
  })
  void a_selection_keeps_only_the_columns_that_it_identifies(String change, String expected) {
    try (Store store = Varve.inMemory();
        Database database = Database.on(store);
        Session session = database.session()) {
      session.execute("CREATE TYPE mood AS ENUM ('calm')").close();
      session.execute("CREATE TABLE t (a int, b text, m mood)").close();
      session.execute(change).close();
      byte[] old = "\1\0\0\0\3a > 0\0a\0b\0m".getBytes(UTF_8);
      assertEquals(
          "\2\0\0\0\3" + expected.replace('|', '\0'),
          new String(SyncRecords.selection(old, session.schema().table("t")), UTF_8));
    }
  }
}
