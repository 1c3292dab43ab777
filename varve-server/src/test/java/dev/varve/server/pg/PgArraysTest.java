package dev.varve.server.pg;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.TestServer;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Arrays cross the wire in both directions, as text and in binary.
final class PgArraysTest {
  @AutoClose private final TestServer server = new TestServer("pg-port=0");

  @ParameterizedTest
  @ValueSource(ints = {0, -1})
  void arrays_come_back_as_they_were_sent(int prepareThreshold) throws SQLException {
    Map<String, Object[]> arrays = new LinkedHashMap<>();
    arrays.put("int4", new Integer[] {1, null, 123_456_789});
    arrays.put("int8", new Long[][] {{1L, 2L}, {3L, Long.MIN_VALUE}});
    arrays.put("float8", new Double[] {0.1, Double.NaN});
    arrays.put("bool", new Boolean[] {true, null});
    arrays.put("text", new String[] {"a b", "\"q\\", "", "NULL", null, "é"});
    arrays.put("varchar", new String[] {});
    arrays.put("numeric", new BigDecimal[] {new BigDecimal("1.50")});
    arrays.put("uuid", new UUID[] {new UUID(1, 2)});
    try (Connection connection = Jdbc.connect(server, "prepareThreshold=" + prepareThreshold)) {
      for (Map.Entry<String, Object[]> each : arrays.entrySet()) {
        String type = each.getKey();
        try (PreparedStatement select = connection.prepareStatement("SELECT ?::" + type + "[]")) {
          select.setArray(1, connection.createArrayOf(type, each.getValue()));
          try (ResultSet row = select.executeQuery()) {
            assertTrue(row.next());
            assertArrayEquals(each.getValue(), (Object[]) row.getArray(1).getArray(), type);
          }
        }
      }
    }
  }
}
