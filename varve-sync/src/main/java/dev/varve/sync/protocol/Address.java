package dev.varve.sync.protocol;

import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.syntax.Name;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Names a published table of a device.
public record Address(String device, String schema, String table) {
  public static Address of(String device, Name table) {
    String schema = Objects.requireNonNullElse(table.schema(), "public");
    Shape.requireDeviceName(device);
    SqlNames.requireOrdinary(schema);
    return new Address(device, schema, table.text());
  }

  public static Address read(Bytes.In in) {
    return new Address(in.text(), in.text(), in.text());
  }

  public Bytes.Out write(Bytes.Out out) {
    return out.text(device).text(schema).text(table);
  }

  public String name() {
    return Shape.name(schema, table);
  }

  public @Nullable Table find(Schema in) {
    return SqlNames.find(in, schema, table);
  }
}
