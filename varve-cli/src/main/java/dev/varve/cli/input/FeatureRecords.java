package dev.varve.cli.input;

import dev.varve.cli.input.InputRecord.Kind;
import dev.varve.cli.input.InputRecord.Malformed;
import dev.varve.cli.input.InputRecord.Values;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads GeoJSON. Each feature becomes a record of its id, its properties and its geometry.
record FeatureRecords(JsonRecords objects) implements RecordReader {
  private static final String GEOMETRY = "geometry";

  @Override
  public List<String> columns() {
    return List.of();
  }

  @Override
  public @Nullable InputRecord next() throws IOException {
    InputRecord record = objects.next();
    return record instanceof Values feature ? flatten(feature) : record;
  }

  private InputRecord flatten(Values feature) {
    Values flat =
        new Values(
            feature.line(),
            new ArrayList<>(),
            new ArrayList<>(),
            new ArrayList<>(),
            feature.json());
    if (!"Feature".equals(member(feature, "type"))) {
      boolean isGeometry =
          feature.names().contains("coordinates") || feature.names().contains("geometries");
      add(flat, GEOMETRY, feature.json(), Kind.GEOMETRY);
      return isGeometry ? flat : new Malformed(feature.line(), "expected a GeoJSON feature", false);
    }
    String text = member(feature, "properties");
    InputRecord parsed =
        text == null || text.equals("{}") || text.equals("[]")
            ? new Values(feature.line(), List.of(), List.of(), List.of(), null)
            : objects.parse(feature.line(), text);
    if (!(parsed instanceof Values properties)) {
      return parsed;
    }
    String id = member(feature, "id");
    boolean isTaken = properties.names().contains("id");
    if (id != null && !(isTaken && id.equals(member(properties, "id")))) {
      add(
          flat,
          isTaken ? "feature_id" : "id",
          id,
          feature.kinds().get(feature.names().indexOf("id")));
    }
    for (int i = 0; i < properties.names().size(); i++) {
      add(flat, properties.names().get(i), properties.values().get(i), properties.kinds().get(i));
    }
    String geometry = member(feature, GEOMETRY);
    if (geometry != null && !geometry.startsWith("{")) {
      return new Malformed(feature.line(), "the geometry is not an object", false);
    }
    add(flat, GEOMETRY, geometry, Kind.GEOMETRY);
    return flat;
  }

  private static @Nullable String member(Values object, String name) {
    int index = object.names().indexOf(name);
    return index < 0 ? null : object.values().get(index);
  }

  /// A property that has the name of the geometry or of the id gets a suffix.
  private static void add(Values record, String name, @Nullable String value, Kind kind) {
    String free = name;
    while (kind != Kind.GEOMETRY && (free.equals(GEOMETRY) || record.names().contains(free))) {
      free += "_property";
    }
    record.names().add(free);
    record.values().add(value);
    record.kinds().add(value == null ? Kind.NULL : kind);
  }
}
