package dev.varve.sql.ddl;

import dev.varve.sql.setting.Notice;
import dev.varve.sql.syntax.CatalogCommand;
import dev.varve.sql.type.EnumType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;

/// Accepts the casts between an enum and text that PostgreSQL needs to assign one to the other.
/// Varve always has them, so nothing is stored.
record EnumCasts(DdlContext ddl) {
  void check(CatalogCommand.Cast cast) {
    SqlType source = ddl.type(cast.source());
    SqlType target = ddl.type(cast.target());
    if (!isEnumAndText(source, target) && !isEnumAndText(target, source)) {
      throw new SqlException(
              SqlState.FEATURE_NOT_SUPPORTED,
              "a user-defined cast is not supported, except between an enum and text")
          .at(cast.source().position());
    }
    ddl.statement().notice(Notice.of("casts between an enum and text are built in; skipping"));
  }

  private static boolean isEnumAndText(SqlType a, SqlType b) {
    return a.definition() instanceof EnumType && b.isString();
  }
}
