package dev.varve.server.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.varve.server.auth.User;
import dev.varve.server.command.Args;
import dev.varve.server.sql.Principal;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import org.jspecify.annotations.Nullable;

/// A user's SQL role. The ACL rule `+sql` allows SQL. A user who may also run `ACL SETUSER` could
/// obtain any privilege anyway, and is an administrator.
final class SqlPrincipal implements Principal {
  private final Session session;
  private final String storedName;
  private final String name;
  private @Nullable User checked;
  private Role role = Role.NONE;

  SqlPrincipal(Session session, String storedName) {
    this.session = session;
    this.storedName = storedName;
    name = sqlName(storedName);
  }

  static String sqlName(String storedName) {
    return new String(storedName.getBytes(ISO_8859_1), UTF_8);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public Role role() {
    User user = session.service.users.cached(storedName);
    if (user != checked) {
      checked = user;
      role =
          user == null || !may(user, SqlCommands.RUN)
              ? Role.NONE
              : may(user, "acl|setuser") ? Role.ADMINISTRATOR : Role.USER;
    }
    return role;
  }

  private boolean may(User user, String command) {
    return user.check(
            requireNonNull(session.service.commands.named(command)).command(),
            Args.of(command.split("\\|", -1)))
        == null;
  }

  @Override
  public boolean knows(String user) {
    return session.service.users.cached(Texts.wire(user)) != null;
  }

  @Override
  public void audit(String event, String detail, String outcome) {
    if (event.equals("denied")) {
      session.service.stats().deniedCommands.increment();
    }
    session.service.audit.record(
        event,
        storedName,
        Texts.address(session.remote),
        Texts.wire(Texts.truncate(detail, 512)),
        outcome);
  }

  @Override
  public void charge(long bytes) {
    charge(session, bytes);
  }

  static void charge(Session session, long bytes) {
    if (bytes <= 0) {
      session.account.add(bytes);
    } else if (!session.account.tryAdd(bytes)) {
      throw new SqlException(
          SqlState.OUT_OF_MEMORY,
          "the clients' requests, prepared statements and replies would exceed max-client-buffer or"
              + " max-total-buffer; try again, or raise them");
    }
  }
}
