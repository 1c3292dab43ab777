package dev.varve.sql.wire;

import dev.varve.sql.catalog.PgType;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.Description;
import dev.varve.sql.syntax.VoidArguments;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// A statement as the client was told of it.
///
/// @param command null for an empty statement
/// @param declared the parameter types that the client gave
/// @param parameters the types in which parameters arrive
/// @param types those of the parameters that the statement uses
record PreparedQuery(
    String sql,
    @Nullable Command command,
    List<SqlType> declared,
    List<PgType> parameters,
    Description description,
    Instant time,
    List<SqlType> types,
    RowFormat textFormat) {
  private static final int UNKNOWN_OID = 705;

  /// The type of a parameter that stands for an output. Its value is null.
  private static final PgType VOID = new PgType(2278, "void", 4, SqlType.NULL);

  private static final int FIRST_USER_OID = 16_384;

  private PreparedQuery(
      String sql,
      @Nullable Command command,
      List<SqlType> declared,
      List<PgType> parameters,
      Description description,
      Instant time) {
    this(
        sql,
        command,
        declared,
        parameters,
        description,
        time,
        typesOf(declared, parameters),
        RowFormat.of(description.columns(), false));
  }

  /// Reads the rest of a Parse message.
  static List<@Nullable PgType> readTypes(MessageReader in, SessionObjects objects) {
    List<@Nullable PgType> given = new ArrayList<>();
    for (int left = in.unsignedShort(); left > 0; left--) {
      int oid = in.integer();
      PgType type = oid == VOID.oid() ? VOID : PgType.find(oid);
      if (type == null && oid >= FIRST_USER_OID) {
        // A client may remember a type that was dropped and created again. The context then
        // decides.
        SqlType defined = objects.findType(oid);
        type = defined == null ? null : PgType.of(defined);
      }
      if (type == null && oid != 0 && oid != UNKNOWN_OID && oid < FIRST_USER_OID) {
        throw new SqlException(
            SqlState.FEATURE_NOT_SUPPORTED,
            "parameter $" + (given.size() + 1) + " has the unsupported type " + oid);
      }
      given.add(type);
    }
    in.finish();
    in.release();
    return given;
  }

  /// Gives the type `void` to each parameter that is cast to it, and returns the text without those
  /// casts.
  static String declareOutputs(String sql, List<@Nullable PgType> given) {
    return VoidArguments.removeCasts(
        sql,
        n -> {
          given.addAll(Collections.nCopies(Math.max(0, n - given.size()), null));
          given.set(n - 1, VOID);
        });
  }

  /// Returns the text without the arguments that stand for outputs.
  static String withoutOutputs(String sql, List<@Nullable PgType> given) {
    return given.contains(VOID)
        ? VoidArguments.remove(
            sql, n -> n > 0 && n <= given.size() && VOID.equals(given.get(n - 1)))
        : sql;
  }

  /// Infers the types that the client did not give.
  static PreparedQuery describe(
      BiFunction<Command, List<SqlType>, Description> describer,
      String sql,
      @Nullable Command command,
      List<@Nullable PgType> given) {
    int used = command == null ? 0 : command.parameterCount();
    given.addAll(Collections.nCopies(Math.max(0, used - given.size()), null));
    List<SqlType> declared =
        given.stream()
            .limit(used)
            .map(type -> type == null ? SqlType.NULL : type.declared())
            .toList();
    Description description =
        command == null
            ? new Description(List.of(), List.of())
            : describer.apply(command, declared);
    List<PgType> parameters = new ArrayList<>();
    for (PgType type : given) {
      parameters.add(
          type != null
              ? type
              : parameters.size() < used
                  ? PgType.of(description.parameters().get(parameters.size()))
                  : PgType.of(SqlType.TEXT));
    }
    return new PreparedQuery(sql, command, declared, parameters, description, Instant.now());
  }

  /// Describes `FETCH` and `EXECUTE` again, since their name may now stand for another query.
  /// Parameters of user-defined types follow `ALTER TYPE`.
  PreparedQuery refreshed(Client client) {
    if (command == null) {
      return this;
    }
    if (command.refersByName()) {
      return new PreparedQuery(
          sql, command, declared, parameters, client.describe(command, declared), time);
    }
    List<PgType> current = null;
    for (int i = 0; i < declared.size(); i++) {
      if (parameters.get(i).oid() >= FIRST_USER_OID) {
        current = current == null ? new ArrayList<>(parameters) : current;
        current.set(i, PgType.of(client.describe(command, declared).parameters().get(i)));
      }
    }
    return current == null
        ? this
        : new PreparedQuery(sql, command, declared, current, description, time);
  }

  private static List<SqlType> typesOf(List<SqlType> declared, List<PgType> parameters) {
    SqlType[] types = new SqlType[declared.size()];
    for (int i = 0; i < types.length; i++) {
      PgType type = parameters.get(i);
      types[i] =
          declared.get(i).equals(SqlType.NULL) || type.oid() >= FIRST_USER_OID
              ? type.type()
              : declared.get(i);
    }
    return List.of(types);
  }

  /// Returns the types on which the client relies.
  String signature() {
    return parameters.stream().map(PgType::oid).toList()
        + " "
        + (command != null && command.refersByName() ? "" : Portal.types(description));
  }

  /// Estimates the memory of the text and the description. The SQL session accounts for the plan.
  long bytes() {
    return 1024 + Values.size(sql) + 64L * (parameters.size() + description.columns().size());
  }

  Activity.Prepared listed(String name) {
    return new Activity.Prepared(
        name,
        sql,
        time.truncatedTo(ChronoUnit.MICROS),
        parameters.stream().map(PgType::declared).toList(),
        isQuery() ? description.columns().stream().map(ResultColumn::type).toList() : null,
        false);
  }

  /// Returns whether the statement has a result set. `FETCH` and `EXECUTE` have none while their
  /// name is unknown.
  boolean isQuery() {
    return command != null
        && command.returnsRows()
        && !(command.refersByName() && description.columns().isEmpty());
  }
}
