package dev.varve.sql.identity;

import dev.varve.sql.catalog.Caller;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.SearchPath;
import dev.varve.sql.catalog.Searcher;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.type.Names;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// One session's view of the catalog. It returns the same [Schema] while the catalog, the search
/// path and the user's privileges stay the same, by which cached plans are known to be current.
public final class SessionSchema {
  private static final int RECENT_MAX = 8;

  private @Nullable String setting;
  private @Nullable String first;
  private String user = "";
  private SearchPath path = SearchPath.PUBLIC;
  private @Nullable Schema last;

  /// A routine may have its own search path or an older catalog, and must not outdate all plans.
  private final List<Schema> recent = new ArrayList<>(0);

  /// Returns the session's view of a catalog.
  ///
  /// @param committed the latest catalog, from which privileges come
  @SuppressWarnings("ReferenceEquality")
  public Schema of(Catalog catalog, Settings settings, Caller caller, Catalog committed) {
    String currentSetting = settings.get(SettingTable.SEARCH_PATH);
    String currentUser = caller.user();
    if (!currentSetting.equals(setting) || !currentUser.equals(user)) {
      path =
          SearchPath.parse(
                  first == null ? currentSetting : Names.quote(first) + "," + currentSetting,
                  currentUser,
                  path.temporary())
              .in(path.database());
      setting = currentSetting;
      user = currentUser;
    }
    path = path.strict(settings.isStrict()).at(settings.zone());
    Searcher searcher = path.searcher();
    if (caller.isAdministrator()) {
      path = searcher == null ? path : path.by(null);
    } else if (searcher == null || searcher.committed() != committed) {
      path = path.by(new Searcher(currentUser, caller.accounts(), committed));
    }
    if (last == null || last.catalog() != catalog || last.path() != path) {
      last = recent(catalog);
      path = last.path();
    }
    return last;
  }

  /// Resolves names in another database from now on.
  public void database(int id) {
    path = path.in(id);
  }

  private Schema recent(Catalog catalog) {
    for (Schema known : recent) {
      if (known.catalog() == catalog && known.path().equals(path)) {
        return known;
      }
    }
    if (recent.size() == RECENT_MAX) {
      recent.removeFirst();
    }
    recent.add(new Schema(catalog, path));
    return recent.getLast();
  }

  /// Puts a schema before the search path; null removes it.
  public void first(@Nullable String schema) {
    first = schema;
    setting = null;
  }

  /// Returns the id of the session's temporary schema, and allocates it on first use.
  public int temporary(IntSupplier ids) {
    if (path.temporary() == 0) {
      path =
          new SearchPath(
              path.names(),
              ids.getAsInt(),
              path.database(),
              path.searcher(),
              path.strict(),
              path.fixedZone());
    }
    return path.temporary();
  }
}
