package dev.varve.cli.sql;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.Description;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.wire.SqlCalls;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Lets the server's `COPY` run in an embedded session.
record LocalCalls(Session session) implements SqlCalls {
  @Override
  public Command prepare(String sql) {
    return session.prepare(sql);
  }

  @Override
  public Description describe(Command command, List<SqlType> declared) {
    return session.describe(command, declared);
  }

  @Override
  public SqlResult execute(Command command, @Nullable Object[] values) {
    return session.execute(command, values, new Cancellation(0), null);
  }

  @Override
  public Entry relation(Name name) {
    return session.schema().relation(name);
  }

  @Override
  public Activity activity() {
    return session.activity();
  }

  @Override
  public boolean inTransaction() {
    return session.inTransaction();
  }

  @Override
  public Settings settings() {
    return session.settings();
  }
}
