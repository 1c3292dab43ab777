package dev.varve.sql.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.catalog.Check;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TableCodec;
import dev.varve.sql.catalog.TaggedRecord;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

final class UntaggedTableTest {
  /// The record that release 0.1.1 wrote for `t (id SERIAL PRIMARY KEY, p INT DEFAULT 1 UNIQUE
  /// REFERENCES t ON DELETE CASCADE CHECK (p > 0))`.
  private static final String RELEASED =
      """
      00000001000000017400000001000000040000000200000002696400000007494e5445474552000000000000
      00000100010000000000000000017000000007494e5445474552000000000000000000010000000131000000
      00010000000002000000020000000100000006745f706b657900000001000000040000000562747265650000
      00075052494d4152590000000100000000000000010000000000010000000200000007745f705f6b65790000
      00020000000400000005627472656500000006554e4951554500000001000000010000000100000000000100
      00000100000009745f705f636865636b0000000570203e20300000000100000008745f705f666b6579000000
      010000000100000001000000010000000743415343414445000000094e4f5f414354494f4e
      """;

  @Test
  void released_table_is_read_and_round_trips() {
    Table table = new UntaggedTable(HexFormat.of().parseHex(RELEASED.replace("\n", ""))).table();
    assertTrue(table.columns().getFirst().autoIncrement());
    assertEquals("1", table.columns().getLast().defaultSql());
    assertEquals(List.of(new Check("t_p_check", "p > 0")), table.checks());
    assertEquals(ForeignKey.Action.CASCADE, table.foreignKeys().getFirst().onDelete());
    assertTrue(table.indexes().stream().allMatch(Index::isConstraint));
    assertEquals(
        table,
        TaggedRecord.decode(
            TaggedRecord.encode(out -> TableCodec.write(out, table)), TableCodec::read));
  }
}
