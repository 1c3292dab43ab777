package dev.varve.sql.wire;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.Description;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The session methods that `COPY` needs. They match those of a session.
public interface SqlCalls {
  Command prepare(String sql);

  Description describe(Command command, List<SqlType> declared);

  SqlResult execute(Command command, @Nullable Object[] values);

  Entry relation(Name name);

  Activity activity();

  boolean inTransaction();

  Settings settings();
}
