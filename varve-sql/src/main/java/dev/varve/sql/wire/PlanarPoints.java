package dev.varve.sql.wire;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.PgType;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// Sends points as PostgreSQL's `point` under the setting `planar_points`, so that drivers decode
/// them.
final class PlanarPoints {
  private static final int OID = 600;

  private PlanarPoints() {}

  static boolean applyTo(SqlType type, TypeContext context) {
    return type.kind() == SqlType.Kind.POINT
        && context instanceof Settings settings
        && (settings.get(SettingTable.PLANAR_POINTS)
            || (settings.isStrict() && !settings.isSetByClient(SettingTable.PLANAR_POINTS)));
  }

  /// Returns the type that a client is told.
  static PgType described(PgType type, TypeContext context) {
    return applyTo(type.type(), context) ? requireNonNull(PgType.find(OID)) : type;
  }

  static byte[] encode(Point point, boolean binary) {
    if (point.z() != 0) {
      throw new SqlException(SqlState.DATA_EXCEPTION, "the point " + point + " has a height")
          .withHint("Cast it to text, or turn planar_points off.");
    }
    return binary
        ? ByteBuffer.allocate(2 * Double.BYTES).putDouble(point.x()).putDouble(point.y()).array()
        : point.toString().getBytes(StandardCharsets.UTF_8);
  }
}
