package dev.varve.sql.storage.remote;

import dev.varve.sql.catalog.Caller;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.ShardMessage;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// What the branches of a session's transactions take over from it.
public final class ShardSession {

  /// The transaction of the last query on data shards.
  @Nullable SqlTransaction queried;

  private Settings.@Nullable Mark mark;
  private String user = "";
  private int database;
  private byte[] encoded = ShardMessage.EMPTY;

  private ShardSession() {}

  static ShardSession of(Interrupts session) {
    ShardSession known = session.kept(ShardSession.class);
    return known != null ? known : session.keep(new ShardSession());
  }

  /// Returns null unless a query has read data shards since the last call. The result then tells
  /// whether its transaction has also read a table of this store so far.
  public static @Nullable BooleanSupplier takeQuery(Interrupts session) {
    ShardSession known = session.kept(ShardSession.class);
    SqlTransaction queried = known == null ? null : known.queried;
    if (known == null || queried == null) {
      return null;
    }
    known.queried = null;
    return queried::hasRead;
  }

  /// Returns whether a transaction is a branch whose caller is a client's user.
  public static boolean servesClient(SqlTransaction transaction) {
    return transaction.session().kept(Copy.class) != null
        && transaction.purpose() != SqlTransaction.Purpose.MOVE;
  }

  /// Returns the session's user, database and changed settings.
  byte[] encode(Interrupts session, SqlStore store) {
    Settings settings = session.settings();
    if (mark != settings.mark()
        || database != session.activity().database()
        || !user.equals(session.caller().user())) {
      mark = settings.mark();
      database = session.activity().database();
      user = session.caller().user();
      MessageWriter out = new MessageWriter().text(user).number(database);
      Map<String, String> changed = settings.changed();
      changed.put(SettingTable.SESSION_AUTHORIZATION.name(), session.identity(store).sessionUser());
      changed.forEach((name, value) -> out.text(name).text(value));
      encoded = out.toBytes();
    }
    return encoded;
  }

  /// A session on a data shard. It needs no privileges, because the coordinator has checked them.
  public record Copy(String user, int database, Settings.Mark settings) implements Caller {
    public static Copy decode(byte[] encoded) {
      MessageReader in = new MessageReader(encoded);
      String user = in.text();
      int database = in.integer();
      Map<String, String> changed = new HashMap<>();
      while (in.hasMore()) {
        changed.put(in.text(), in.text());
      }
      return new Copy(user, database, Settings.markOf(changed));
    }

    public void applyTo(Interrupts session) {
      session.caller(session.keep(this));
      session.enterDatabase(database);
      session.settings().rollbackTo(settings);
    }

    @Override
    public boolean isAdministrator() {
      return true;
    }
  }
}
