package dev.varve.sql.identity;

import dev.varve.sql.catalog.Accounts;
import dev.varve.sql.catalog.Caller;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Rights;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.setting.Setting;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The users of a session: the one that logged in, the session user and the current role. As a
/// [Caller] it is the current role.
///
/// The last two are settings, so they follow transactions. A value can be set before the catalog is
/// at hand, and a membership can end, so [#verify] runs before each statement.
///
/// @threads the session's
public final class Identity implements Caller {
  /// The session, in which code may also run with another role's privileges.
  public interface Holder {
    /// Returns the session's settings.
    Settings settings();

    /// Returns the role whose privileges apply.
    Caller caller();

    /// Replaces that role, until the caller restores the previous one.
    void caller(Caller value);
  }

  private static final String NO_ROLE = "none";

  private final Holder session;
  private final Settings settings;
  private final Supplier<Catalog> catalog;
  private Caller login = Caller.EMBEDDED;
  private boolean loggedIn;

  /// Whether [#asOwner] has changed the caller.
  private boolean restricted;

  /// Creates the identity of the embedding application.
  ///
  /// @param catalog returns the latest catalog with the session's own changes
  public Identity(Holder session, Supplier<Catalog> catalog) {
    this.session = session;
    this.catalog = catalog;
    settings = session.settings();
  }

  /// Sets the user that logged in, and guards the settings that change the other two.
  public void logIn(Caller user) {
    login = user;
    loggedIn = true;
    settings.checkIdentityWith(this::check);
    settings.derive(SettingTable.SESSION_AUTHORIZATION, this::sessionUser);
    settings.derive(SettingTable.IS_SUPERUSER, this::isAdministrator);
  }

  /// Returns false for work that belongs to no session.
  public boolean isLoggedIn() {
    return loggedIn;
  }

  /// Returns the user that logged in.
  public Caller login() {
    return login;
  }

  /// Returns the user that `SET SESSION AUTHORIZATION` has chosen, or else the one that logged in.
  public String sessionUser() {
    String chosen = settings.get(SettingTable.SESSION_AUTHORIZATION);
    return chosen.isEmpty() ? login.user() : chosen;
  }

  @Override
  public String user() {
    String role = settings.get(SettingTable.ROLE);
    return role.equals(NO_ROLE) ? sessionUser() : role;
  }

  @Override
  public boolean isAdministrator() {
    return isSuperuser(user());
  }

  private boolean isSuperuser(String name) {
    return (name.equals(login.user()) && login.isAdministrator())
        || Rights.isSuperuser(catalog.get(), accounts(), name);
  }

  @Override
  public Accounts accounts() {
    return login.accounts();
  }

  @Override
  public void checkReturned(@Nullable Object[] row) {
    login.checkReturned(row);
  }

  /// Runs an action as the owner of an object that the caller maintains, and undoes its changes of
  /// settings. For an object of the administrators, the caller stays.
  public <T> T asOwner(@Nullable String owner, Supplier<T> action) {
    Caller caller = session.caller();
    if (owner == null || owner.equals(caller.user())) {
      return action.get();
    }
    Settings.Mark before = settings.mark();
    boolean outer = restricted;
    try {
      restricted = true;
      session.caller(as(owner));
      return action.get();
    } finally {
      restricted = outer;
      session.caller(caller);
      settings.rollbackTo(before);
    }
  }

  /// Throws within [#asOwner]. The owner's code must leave nothing in the session that would later
  /// run with the caller's privileges.
  public void requireUnrestricted(String action) {
    if (restricted) {
      throw new SqlException(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "cannot " + action + " while another user's table or index is being filled");
    }
  }

  /// Returns the privileges that apply now.
  public Rights rights() {
    return new Rights(catalog.get(), session.caller());
  }

  /// Returns a caller with another role's name and privileges, for code that runs as its owner.
  /// Null stands for the administrators, whatever the account `default` may do.
  public Caller as(@Nullable String role) {
    return new Caller() {
      @Override
      public String user() {
        return role == null ? Role.DEFAULT : role;
      }

      @Override
      public boolean isAdministrator() {
        return role == null || isSuperuser(role);
      }

      @Override
      public Accounts accounts() {
        return login.accounts();
      }
    };
  }

  /// Throws unless the user that logged in may still act as the other two.
  public void verify() {
    String authorization = settings.get(SettingTable.SESSION_AUTHORIZATION);
    if (!authorization.isEmpty()) {
      requireAuthorization(authorization);
    }
    requireRole(settings.get(SettingTable.ROLE));
  }

  private void check(Setting<?> setting, Object value) {
    if (setting.is(Setting.Trait.PRIVILEGED)) {
      verify();
      if (!session.caller().isAdministrator()) {
        throw new SqlException(
            SqlState.INSUFFICIENT_PRIVILEGE,
            "permission denied: only an administrator may set " + setting.name());
      }
      return;
    }
    if (session.caller() != this) {
      throw new SqlException(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "cannot set " + setting.name() + " in code that runs as its owner");
    }
    if (setting == SettingTable.ROLE) {
      requireRole((String) value);
    } else if (!value.equals("")) {
      requireAuthorization((String) value);
    }
  }

  private void requireAuthorization(String name) {
    if (!name.equals(login.user())) {
      require(name, isSuperuser(login.user()));
    }
  }

  private void requireRole(String name) {
    if (!name.equals(NO_ROLE) && !name.equals(sessionUser())) {
      require(name, new Rights(catalog.get(), as(sessionUser())).maySet(sessionUser(), name));
    }
  }

  private void require(String name, boolean allowed) {
    if (new Rights(catalog.get(), login).find(name) == null) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE, "role " + Names.quote(name) + " does not exist");
    }
    if (!allowed) {
      throw new SqlException(
          SqlState.INSUFFICIENT_PRIVILEGE, "permission denied to set role " + Names.quote(name));
    }
  }
}
