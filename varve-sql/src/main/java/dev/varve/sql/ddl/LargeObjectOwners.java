package dev.varve.sql.ddl;

import dev.varve.sql.catalog.DatabaseSettings;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Securable;
import dev.varve.sql.function.LargeObjects;
import dev.varve.sql.function.LargeObjects.Header;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Name;
import java.util.Iterator;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Changes the owners, privileges and comments of large objects, which are not catalog entries.
record LargeObjectOwners(DdlContext ddl, int database) {
  LargeObjectOwners(DdlContext ddl) {
    this(ddl, ddl.schema().path().database());
  }

  private LargeObjects objects() {
    return ddl.statement().session().largeObjects(database);
  }

  /// Changes the header of one object.
  void change(Name name, boolean needsOwner, UnaryOperator<Header> change) {
    long oid = Long.parseLong(name.text());
    Header header = LargeObjects.require(objects().find(oid), oid);
    if (needsOwner && !owns(header)) {
      throw Privileges.denied("only its owner may change large object " + oid);
    }
    update(header, change.apply(header));
  }

  boolean owns(Header header) {
    return ddl.statement()
        .rights()
        .allows(
            ddl.statement().caller().user(),
            header.grants(),
            Securable.LARGE_OBJECT,
            Privilege.OWNER);
  }

  /// Changes the header of every object, and deletes those for which the result is null.
  void changeAll(Function<Header, @Nullable Header> change) {
    objects().all().forEachRemaining(header -> update(header, change.apply(header)));
  }

  private void update(Header header, @Nullable Header changed) {
    if (!header.equals(changed)) {
      var _ = objects().lock(header.oid());
      if (changed == null) {
        objects().delete(header);
      } else {
        objects().put(changed);
      }
    }
  }

  /// Returns whether a role owns an object or appears in its privileges.
  static boolean mention(StatementContext context, String role) {
    for (Entry database : DatabaseSettings.all(context.schema().catalog())) {
      for (Iterator<Header> all = context.session().largeObjects(database.id()).all();
          all.hasNext(); ) {
        if (all.next().grants().roles().contains(role)) {
          return true;
        }
      }
    }
    return false;
  }
}
