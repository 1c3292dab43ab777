package dev.varve.sql.function;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The statement for which event triggers are running on this thread.
///
/// @param objects the rows of `pg_event_trigger_dropped_objects`
public record DropEvent(String tag, List<@Nullable Object[]> objects) {
  private static final ScopedValue<DropEvent> CURRENT = ScopedValue.newInstance();

  public static void addTo(Builtins table) {
    table.add(
        "pg_event_trigger_dropped_objects() text",
        TableFunction.rows(
            "classid oid, objid oid, objsubid int, original bool, normal bool, is_temporary bool,"
                + " object_type text, schema_name text, object_name text, object_identity text",
            _ -> current().objects.iterator()),
        ScalarFunction.Trait.VOLATILE);
  }

  /// Returns the event, or throws outside an event trigger.
  public static DropEvent current() {
    return CURRENT.orElseThrow(
        () ->
            new SqlException(
                SqlState.TRIGGER_PROTOCOL_VIOLATED,
                "this function can only be called in a sql_drop event trigger"));
  }

  /// Runs the triggers.
  public void during(Runnable triggers) {
    ScopedValue.where(CURRENT, this).run(triggers);
  }
}
