package dev.varve.sql.type;

import org.jspecify.annotations.Nullable;

/// A value of an [ObjectIdType].
///
/// @param name the object's name when the value was made; null after it has been stored
public record ObjectId(ObjectIdType definition, long oid, @Nullable String name) implements Datum {
  @Override
  public SqlType type() {
    return definition.type();
  }

  @Override
  public String toString() {
    return definition.text(this, TypeContext.DEFAULT);
  }
}
