package dev.varve.sql.plan;

import dev.varve.sql.syntax.Expr;
import dev.varve.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The procedure of a `CALL`, whose plan yields one row with a value for each parameter.
///
/// @param arguments for each parameter the expression that was written, or null
public record ProcedureCall(int id, List<SqlType> types, List<@Nullable Expr> arguments) {}
