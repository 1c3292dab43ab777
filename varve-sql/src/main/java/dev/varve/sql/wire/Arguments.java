package dev.varve.sql.wire;

import dev.varve.sql.session.Command;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The values of a statement's parameters.
///
/// @param types empty if the values decide
record Arguments(@Nullable Object[] values, List<SqlType> types) {
  static final Arguments NONE = new Arguments(new Object[0], List.of());

  SqlResult execute(Client client, Command command) {
    return command.withTypes(types, () -> client.execute(command, values));
  }
}
