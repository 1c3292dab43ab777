package dev.varve.server.login;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.server.auth.User;
import dev.varve.server.command.Args;
import dev.varve.server.command.Texts;
import dev.varve.server.config.Setting;
import dev.varve.server.service.Service;
import dev.varve.server.sql.Principal;
import dev.varve.sql.catalog.Accounts;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.function.RedisAccess;
import dev.varve.sql.plan.Access;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A user's SQL role. The ACL rule `+sql` allows SQL. A user who may also run `ACL SETUSER` could
/// obtain any privilege anyway, and is an administrator.
public final class SqlPrincipal implements Principal, Accounts, RedisAccess {
  private static final Args RUN_SQL = Args.of("sql", "run");
  private static final Args SET_USER = Args.of("acl", "setuser");

  private final Service service;
  private final ListedClient client;
  private final String storedName;
  private final String name;
  private final int roleId;
  private @Nullable User checked;
  private Role role = Role.NONE;

  /// @param storedName the name with one byte per character
  /// @param roleId the id of the SQL role that logged in, or 0 if it was a user of the server
  public SqlPrincipal(Service service, ListedClient client, String storedName, int roleId) {
    this.service = service;
    this.client = client;
    this.roleId = roleId;
    this.storedName = storedName;
    name = sqlName(storedName);
  }

  public static String sqlName(String storedName) {
    return new String(storedName.getBytes(ISO_8859_1), UTF_8);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public Role role() {
    if (roleId != 0) {
      return Role.USER;
    }
    User user = service.users.cached(storedName);
    if (user != checked) {
      checked = user;
      role = roleOf(user);
    }
    return role;
  }

  private Role roleOf(@Nullable User user) {
    return user == null || !client.allows(user, RUN_SQL)
        ? Role.NONE
        : client.allows(user, SET_USER) ? Role.ADMINISTRATOR : Role.USER;
  }

  @Override
  public void describeTo(Activity activity) {
    activity.connected(client.remote(), client.local(), client::kill);
  }

  @Override
  public int roleId() {
    return roleId;
  }

  @Override
  public Accounts accounts() {
    return this;
  }

  @Override
  public Access access(String user) {
    boolean own = roleId == 0 && user.equals(name);
    User found = service.users.cached(own ? storedName : Texts.wire(user));
    return switch (own ? role() : roleOf(found)) {
      case NONE -> found == null ? Access.ABSENT : Access.NONE;
      case USER -> Access.USER;
      case ADMINISTRATOR -> Access.ADMINISTRATOR;
    };
  }

  /// A role that logged in through SQL gains nothing from an ACL user of the same name.
  @Override
  public Iterator<@Nullable Object[]> read(
      FunctionContext context, Source source, long database, byte[] key, @Nullable String option) {
    if (!(context instanceof StatementContext statement)) {
      throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "Redis data cannot be read here");
    }
    String caller = statement.caller().user();
    User user =
        !caller.equals(name)
            ? service.users.cached(Texts.wire(caller))
            : roleId == 0 ? service.users.cached(storedName) : null;
    return client.readKeys(statement, user, source, database, key, option);
  }

  @Override
  public List<String> names() {
    return service.users.cachedNames().stream().map(SqlPrincipal::sqlName).toList();
  }

  @Override
  public int scramIterations() {
    long configured = service.config().number(Setting.SCRAM_ITERATIONS);
    return configured > 0 ? (int) configured : Accounts.super.scramIterations();
  }

  @Override
  public void audit(String event, String detail, String outcome) {
    if (event.equals("denied")) {
      service.stats().deniedCommands.increment();
    }
    service.audit.record(
        event,
        storedName,
        Texts.address(client.remote()),
        Texts.wire(Texts.truncate(detail, 512)),
        outcome);
  }

  @Override
  public void charge(long bytes) {
    charge(client, bytes);
  }

  static void charge(ListedClient client, long bytes) {
    if (bytes <= 0) {
      client.account().add(bytes);
    } else if (!client.account().tryAdd(bytes)) {
      throw new SqlException(
          SqlState.OUT_OF_MEMORY,
          "the clients' requests, prepared statements and replies would exceed max-client-buffer or"
              + " max-total-buffer; try again, or raise them");
    }
  }
}
