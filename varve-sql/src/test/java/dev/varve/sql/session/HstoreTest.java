package dev.varve.sql.session;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.type.Casts;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.hstore.HstoreType;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HstoreTest {
  private static final DataType TYPE = HstoreType.HSTORE.definition();

  @Test
  void maps_survive_reopening_and_are_found_by_the_index(@TempDir Path dir) throws SQLException {
    Map<String, String> map = new HashMap<>(Map.of("é \"", "\\", "k".repeat(70_000), "long"));
    map.put("none", null);
    try (Connection connection = DriverManager.getConnection("jdbc:varve:" + dir);
        Statement sql = connection.createStatement()) {
      sql.execute("CREATE EXTENSION hstore");
      sql.execute("CREATE TABLE t (h hstore, many hstore[] DEFAULT '{a=>1}')");
      sql.execute("CREATE INDEX by_pairs ON t USING gin (h)");
      sql.execute("INSERT INTO t SELECT hstore('n', i::text) FROM generate_series(1, 500) i");
      try (PreparedStatement insert = connection.prepareStatement("INSERT INTO t VALUES (?)")) {
        insert.setObject(1, map);
        insert.execute();
      }
    }
    try (Connection connection = DriverManager.getConnection("jdbc:varve:" + dir);
        Statement sql = connection.createStatement();
        PreparedStatement find =
            connection.prepareStatement("SELECT * FROM t WHERE h @> ? AND h ?? ?")) {
      find.setObject(1, Map.of("k".repeat(70_000), "long"));
      find.setString(2, "none");
      try (ResultSet rows = find.executeQuery()) {
        assertTrue(rows.next());
        assertEquals(map, rows.getObject(1));
        assertEquals("hstore", rows.getMetaData().getColumnTypeName(1));
        assertArrayEquals(new Object[] {Map.of("a", "1")}, (Object[]) rows.getArray(2).getArray());
      }
      try (ResultSet plan = sql.executeQuery("EXPLAIN SELECT * FROM t WHERE h @> 'n=>7'")) {
        StringBuilder text = new StringBuilder();
        while (plan.next()) {
          text.append(plan.getString(1));
        }
        assertTrue(text.toString().contains("by_pairs"), text.toString());
      }
    }
  }

  @Test
  void the_stored_and_binary_forms_are_fixed() {
    Object value = TYPE.parse("bb=>NULL, a=>x", TypeContext.DEFAULT);
    assertEquals(
        "01" + "02000000" + "02000000" + "04000000" + "08000000" + "09000000" + "61786262",
        HexFormat.of().formatHex(TYPE.toBytes(value)));
    assertEquals(
        "00000002" + "0000000161" + "0000000178" + "000000026262" + "ffffffff",
        HexFormat.of().formatHex(TYPE.send(value, HstoreType.HSTORE, TypeContext.DEFAULT)));
  }

  @Test
  void random_text_is_a_syntax_error_or_survives_each_form() {
    List<String> pieces = List.of("a=>", "=>", "=", ",", ",b=>", "\"", "\\", " ", "é", "null", "c");
    Random random = new Random(1);
    int valid = 0;
    for (int i = 0; i < 20_000; i++) {
      StringBuilder text = new StringBuilder();
      random.ints(random.nextInt(9), 0, pieces.size()).forEach(n -> text.append(pieces.get(n)));
      Object value;
      try {
        value = TYPE.parse(text.toString(), TypeContext.DEFAULT);
      } catch (SqlException e) {
        assertEquals(SqlState.SYNTAX_ERROR, e.state(), text.toString());
        continue;
      }
      valid++;
      assertEquals(value, Casts.convert(value.toString(), HstoreType.HSTORE));
      byte[] sent = TYPE.send(value, HstoreType.HSTORE, TypeContext.DEFAULT);
      assertEquals(value, TYPE.receive(ByteBuffer.wrap(sent), TypeContext.DEFAULT));
    }
    assertTrue(valid > 1000);
  }
}
