package dev.varve.sql.session;

import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.type.SqlType;
import java.util.List;

/// The types of a statement's parameters and result.
///
/// @param parameters never [SqlType#NULL]: a parameter without context is text
/// @param columns empty for a statement without rows
public record Description(List<SqlType> parameters, List<ResultColumn> columns) {}
