package dev.varve.mcap.file;

import java.util.List;

/// One record of an MCAP file.
///
/// @param values a `Long`, `String`, `byte[]` or `Map` for each field of the kind
public record McapRecord(RecordKind kind, List<Object> values) {
  /// Returns a field by its name in the specification.
  public Object get(String field) {
    return values.get(kind.names.indexOf(field));
  }

  /// Returns the bits of an unsigned integer field.
  public long number(String field) {
    return (Long) get(field);
  }

  /// Returns a string field.
  public String text(String field) {
    return (String) get(field);
  }

  /// Returns a bytes field without copying it.
  public byte[] bytes(String field) {
    return (byte[]) get(field);
  }
}
