package dev.varve.sql.routine;

import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.Routine;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.syntax.Pl;
import dev.varve.sql.type.ErrorConditions;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Values;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Runs `RAISE`, `ASSERT` and `GET DIAGNOSTICS`.
record Raising(Frame frame) {
  /// @param handled the error whose handler is running
  void raise(Pl.Raise raise, @Nullable SqlException handled) {
    if (raise.level() == null) {
      throw requireHandler(handled, "RAISE without parameters");
    }
    String message =
        raise.format() == null ? null : format(raise.format(), raise.arguments().iterator());
    Map<String, String> options = new HashMap<>();
    raise
        .options()
        .forEach(
            (option, sql) -> {
              String value = frame.text(sql);
              if (value == null) {
                throw new SqlException(
                    SqlState.NULL_VALUE_NOT_ALLOWED, "RAISE statement option cannot be null");
              }
              options.put(option, value);
            });
    boolean fails = raise.level().equals("exception");
    String condition = raise.condition() != null ? raise.condition() : options.get("errcode");
    if (condition != null && ErrorConditions.codes(condition).isEmpty()) {
      throw ErrorConditions.unknown(condition);
    }
    SqlState usual =
        fails
            ? SqlState.RAISE_EXCEPTION
            : raise.level().equals("warning") ? SqlState.WARNING : SqlState.SUCCESSFUL_COMPLETION;
    String code =
        condition == null || condition.equals("00000")
            ? usual.code()
            : ErrorConditions.codes(condition).getFirst();
    message =
        message != null
            ? message
            : options.getOrDefault("message", condition != null ? condition : code);
    if (!fails) {
      Notice.Level level = Notice.Level.valueOf(raise.level().toUpperCase(Locale.ROOT));
      frame.on.context.notice(
          new Notice(
              level,
              SqlState.of(code, usual),
              message,
              options.get("detail"),
              options.get("hint"),
              code));
      frame.on.context.sendNotices();
      return;
    }
    SqlException error =
        new SqlException(SqlState.of(code, usual), message)
            .withCode(code)
            .withTable(options.get("schema"), options.get("table"))
            .withDataType(options.get("schema"), options.get("datatype"));
    Optional.ofNullable(options.get("detail")).ifPresent(error::withDetail);
    Optional.ofNullable(options.get("hint")).ifPresent(error::withHint);
    Optional.ofNullable(options.get("column")).ifPresent(error::withColumn);
    Optional.ofNullable(options.get("constraint")).ifPresent(error::withConstraint);
    throw error;
  }

  private String format(String format, Iterator<Pl.Sql> arguments) {
    StringBuilder out = new StringBuilder();
    for (int i = 0; i < format.length(); i++) {
      if (format.charAt(i) != '%') {
        out.append(format.charAt(i));
      } else if (format.startsWith("%%", i)) {
        out.append(format.charAt(i++));
      } else {
        out.append(requireNonNullElse(frame.text(arguments.next()), "<NULL>"));
      }
    }
    return out.toString();
  }

  private static SqlException requireHandler(@Nullable SqlException handled, String what) {
    if (handled == null) {
      throw new SqlException(
          SqlState.STACKED_DIAGNOSTICS_ACCESSED_WITHOUT_ACTIVE_HANDLER,
          what + " cannot be used outside an exception handler");
    }
    return handled;
  }

  void check(Pl.Assert assertion) {
    if (frame.on.context.settings().get(SettingTable.CHECK_ASSERTS)
        && !frame.holds(assertion.condition())) {
      String message = assertion.message() == null ? null : frame.text(assertion.message());
      throw new SqlException(
          SqlState.ASSERT_FAILURE, requireNonNullElse(message, "assertion failed"));
    }
  }

  void diagnose(Pl.Diagnostics get, @Nullable SqlException handled, long rowCount) {
    Routine routine = frame.body.routine;
    for (int i = 0; i < get.items().size(); i++) {
      String item = get.items().get(i);
      Object value =
          switch (item) {
            case "row_count" -> rowCount;
            case "pg_routine_oid" -> routine == null ? 0 : Oids.of(routine.id());
            case "pg_context" ->
                frame.on.runner.running.reversed().stream()
                    .map(Interpreter::location)
                    .collect(Collectors.joining("\n"));
            default ->
                requireNonNullElse(
                    field(requireHandler(handled, "GET STACKED DIAGNOSTICS"), item), "");
          };
      frame.assign(get.targets().get(i), value, Values.typeOf(value));
    }
  }

  private static @Nullable String field(SqlException error, String item) {
    return switch (item) {
      case "returned_sqlstate" -> error.code();
      case "message_text" -> error.reason();
      case "column_name" -> error.column();
      case "constraint_name" -> error.constraint();
      case "pg_datatype_name" -> error.dataType();
      case "table_name" -> error.table();
      case "schema_name" -> error.schema();
      case "pg_exception_detail" -> error.detail();
      case "pg_exception_hint" -> error.hint();
      default -> error.context();
    };
  }
}
