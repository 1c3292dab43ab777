package dev.varve.server.admin;

import dev.varve.kv.UsageException;
import dev.varve.server.auth.Tls;
import dev.varve.server.config.ConfigSource;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import dev.varve.server.config.SqlDefaults;
import dev.varve.server.maintenance.Maintenance;
import dev.varve.sql.monitor.Incident;
import dev.varve.sql.monitor.IncidentLog;
import dev.varve.sql.monitor.Supervisor;
import dev.varve.sql.monitor.Task;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Supervision;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A server's present configuration and its log of incidents. `ALTER SYSTEM` overrides the flags,
/// variables and file, and a reload applies all of its changes or none.
///
/// @threads safe
public final class Administration implements Supervisor {
  private static final System.Logger LOG = System.getLogger(Administration.class.getName());

  private final IncidentLog incidents = new IncidentLog(System::nanoTime);
  private final ConfigSource source;
  private final Maintenance maintenance;
  private final Runnable onChange;
  private volatile ServerConfig config;
  private volatile @Nullable Tls tls;
  private volatile @Nullable Supervision tables;
  private volatile boolean reloadFailed;

  /// The source with [#altered], as last applied.
  private ServerConfig applied;

  private Map<String, String> altered = Map.of();

  /// The versions of the certificate files that were last tried.
  private List<Long> tried;

  /// @param onChange is called after a change, and must not block
  public Administration(ServerConfig initial, Maintenance maintenance, Runnable onChange) {
    this.maintenance = maintenance;
    this.onChange = onChange;
    source = ConfigSource.of(initial);
    applied = source.accepted();
    config = ConfigSource.apply(source.first(), applied, initial);
    tried = fileVersions(config);
    tls = Tls.load(config);
  }

  public ServerConfig config() {
    return config;
  }

  /// Replaces the configuration, for `CONFIG SET`.
  public void config(ServerConfig changed) {
    config = changed;
  }

  /// Returns the contexts for new connections, or null without TLS.
  public @Nullable Tls tls() {
    return tls;
  }

  /// Returns the tables if they are open, without waiting.
  public @Nullable Supervision tables() {
    return tables;
  }

  public boolean hasReloadFailed() {
    return reloadFailed;
  }

  /// Takes charge of tables that were just opened, and applies their `ALTER SYSTEM`.
  public synchronized void attach(Database database) {
    Supervision opened = new Supervision(database);
    opened.activities().supervisor(this);
    tables = opened;
    adopt(opened.altered());
  }

  /// Releases the tables, which an application may keep open.
  public void detach() {
    Supervision open = tables;
    tables = null;
    if (open != null) {
      open.activities().supervisor(null);
    }
  }

  /// Applies changes of `ALTER SYSTEM` on a follower, which a client's reload does not reach.
  public synchronized void follow() {
    Supervision open = tables;
    if (open != null && !open.altered().equals(altered)) {
      adopt(open.altered());
    }
  }

  private static ServerConfig overridden(ServerConfig base, Map<String, String> values) {
    ServerConfig result = base;
    for (Map.Entry<String, String> each : values.entrySet()) {
      Optional<Setting> own = SqlDefaults.serverSetting(each.getKey());
      result = own.isPresent() ? result.with(own.get().key(), each.getValue()) : result;
    }
    return result;
  }

  private void adopt(Map<String, String> values) {
    ServerConfig wanted = overridden(source.accepted(), values);
    if (!ConfigSource.differences(applied, wanted).isEmpty()) {
      config = ConfigSource.apply(applied, wanted, config);
      onChange.run();
    }
    applied = wanted;
    altered = values;
    Optional.ofNullable(tables).ifPresent(open -> open.activities().reload(values));
  }

  @Override
  public synchronized void reload() {
    ServerConfig read;
    try {
      read = source.read();
      loadCertificates(ConfigSource.apply(applied, read, config));
    } catch (UsageException e) {
      throw failed(e);
    }
    source.accept(read);
    adopt(Optional.ofNullable(tables).map(Supervision::altered).orElse(altered));
    reloadFailed = false;
    List<String> pending =
        ConfigSource.differences(source.first(), read).stream()
            .filter(key -> !ConfigSource.isReloadable(key))
            .toList();
    LOG.log(
        System.Logger.Level.INFO,
        "Reloaded the configuration"
            + (pending.isEmpty() ? "" : "; a restart is needed for " + String.join(", ", pending)));
  }

  /// Reloads the certificates if their files have changed.
  public synchronized void renewCertificates() {
    if (tls != null && !tried.equals(fileVersions(config))) {
      try {
        loadCertificates(config);
        reloadFailed = false;
        LOG.log(System.Logger.Level.INFO, "Reloaded the certificates");
      } catch (UsageException e) {
        var _ = failed(e);
      }
    }
  }

  private void loadCertificates(ServerConfig wanted) {
    tried = fileVersions(config);
    Tls loaded = Tls.load(wanted);
    if ((loaded == null) != (tls == null)) {
      throw new UsageException("turning TLS on or off needs a restart");
    }
    if (loaded != null) {
      loaded.test();
    }
    tls = loaded;
  }

  private static List<Long> fileVersions(ServerConfig config) {
    return Stream.of(Setting.TLS_CERT, Setting.TLS_KEY, Setting.TLS_CLIENT_CA)
        .map(each -> new File(config.text(each)))
        .filter(File::isFile)
        .flatMap(file -> Stream.of(file.lastModified(), file.length()))
        .toList();
  }

  private UsageException failed(UsageException cause) {
    String message = "the old configuration stays: " + cause.getMessage();
    reloadFailed = true;
    incidents.report(Incident.RELOAD_FAILED, () -> message);
    return new UsageException(message, cause);
  }

  @Override
  public boolean owns(String name, @Nullable String value) {
    Setting setting = SqlDefaults.serverSetting(name).orElse(null);
    if (setting != null && (!setting.isDynamic() || setting.isSecret())) {
      throw new SqlException(
          SqlState.CANT_CHANGE_RUNTIME_PARAM,
          "set " + setting.key() + " in the server's configuration");
    }
    if (setting != null && value != null) {
      try {
        var _ = config.with(setting.key(), value);
      } catch (UsageException e) {
        throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, String.valueOf(e.getMessage()), e);
      }
    }
    return setting != null;
  }

  @Override
  public IncidentLog incidents() {
    return incidents;
  }

  @Override
  public Map<String, String> defaults() {
    return SqlDefaults.of(config);
  }

  @Override
  public List<Task> tasks() {
    return maintenance.tasks();
  }

  @Override
  public Archiving archiving() {
    return maintenance.archiving();
  }
}
