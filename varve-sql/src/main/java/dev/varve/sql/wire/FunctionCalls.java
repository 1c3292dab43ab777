package dev.varve.sql.wire;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.PgType;
import dev.varve.sql.copy.BinaryFormat;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Handles the protocol's FunctionCall message, which drivers use for large objects. It runs as a
/// query that calls the function.
final class FunctionCalls {
  private static final int CACHED_MAX = 64;

  private final Client client;
  private final Map<Long, PreparedQuery> known = new HashMap<>();

  FunctionCalls(Client client) {
    this.client = client;
  }

  void call(MessageReader in, MessageWriter out) {
    long oid = Integer.toUnsignedLong(in.integer());
    client.start();
    PreparedQuery query = known.get(oid);
    if (query == null) {
      query = prepare(oid);
    }
    client.activity().startRequest(query.sql());
    @Nullable Object[] values = Portal.readValues(query, in, client.settings(), _ -> null);
    int format = in.unsignedShort();
    in.finish();
    if (format > 1) {
      throw new SqlException(SqlState.PROTOCOL_VIOLATION, "unknown format " + format);
    }
    client.beginImplicit();
    byte[] encoded = null;
    try (SqlResult result = client.execute(requireNonNull(query.command()), values)) {
      Object[] row = result.next();
      if (row != null && row[0] != null) {
        SqlType type = result.columns().getFirst().type();
        encoded =
            format == 1
                ? BinaryFormat.encode(row[0], type, client.settings())
                : out.recoded(TextFormat.encode(row[0], type, client.settings()));
      }
    }
    client.commitImplicit();
    out.begin('V').field(encoded);
    out.end();
  }

  private PreparedQuery prepare(long oid) {
    Command lookup =
        client.prepare(
            "SELECT format('%I.%I', nspname, proname), proargtypes::text, nspname = 'pg_catalog'"
                + " FROM pg_catalog.pg_proc p JOIN pg_catalog.pg_namespace n ON n.oid ="
                + " pronamespace WHERE p.oid = ? AND prokind = 'f' AND NOT proretset");
    Object[] function;
    try (SqlResult result = client.execute(lookup, new Object[] {oid})) {
      function = result.next();
    }
    if (function == null) {
      throw new SqlException(
          SqlState.UNDEFINED_FUNCTION, "no plain function has the identifier " + oid);
    }
    List<@Nullable PgType> types = new ArrayList<>();
    StringJoiner call = new StringJoiner(", ", "SELECT " + function[0] + "(", ")");
    for (String type : function[1].toString().split(" ", -1)) {
      if (!type.isEmpty()) {
        types.add(PgType.find(Integer.parseInt(type)));
        call.add(types.getLast() == null ? "?" : "?::" + types.getLast().type());
      }
    }
    PreparedQuery query =
        PreparedQuery.describe(
            client::describe, call.toString(), client.prepare(call.toString()), types);
    if (function[2].equals(true) && known.size() < CACHED_MAX) {
      known.put(oid, query);
    }
    return query;
  }
}
