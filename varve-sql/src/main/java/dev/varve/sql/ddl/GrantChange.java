package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Caller;
import dev.varve.sql.catalog.Grants;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.SqlState;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Changes the stored privileges.
record GrantChange(DdlContext ddl) {
  void apply(Ddl.Grant grant) {
    Set<Privilege> privileges = privileges(grant);
    Grants grants = ddl.schema().grants();
    for (String object : objects(grant)) {
      for (Name user : grant.users()) {
        grants = grants.change(object, user.text(), privileges, grant.revoke());
      }
    }
    ddl.editor().set(ddl.schema().with(grants));
  }

  private List<String> objects(Ddl.Grant grant) {
    Schema schema = ddl.schema();
    if (grant.onSchema()) {
      return List.of(Grants.SCHEMA);
    }
    if (grant.relations().isEmpty()) {
      return Stream.concat(
              schema.tables().stream().map(Grants::key), schema.views().stream().map(Grants::key))
          .toList();
    }
    for (Name name : grant.relations()) {
      if (schema.findView(name.text()) == null
          && DdlContext.at(name.position(), () -> schema.table(name.text())).isVirtual()) {
        throw DdlContext.error(
            SqlState.WRONG_OBJECT_TYPE, "table", name, "is readable by every user");
      }
    }
    return grant.relations().stream().map(name -> schema.grantKey(name.text())).toList();
  }

  private static Set<Privilege> privileges(Ddl.Grant grant) {
    Set<Privilege> possible =
        grant.onSchema()
            ? EnumSet.of(Privilege.CREATE)
            : EnumSet.range(Privilege.INSERT, Privilege.REFERENCES);
    Set<Privilege> named = EnumSet.noneOf(Privilege.class);
    for (Name name : grant.privileges()) {
      named.add(
          possible.stream()
              .filter(each -> each.name().equalsIgnoreCase(name.text()))
              .findFirst()
              .orElseThrow(
                  () ->
                      DdlContext.error(
                          SqlState.SYNTAX_ERROR, "privilege", name, "is not one of " + possible)));
    }
    return named.isEmpty() ? possible : named;
  }

  /// Makes the caller the owner of a new table or view, unless it is an administrator.
  void recordOwner(String relation) {
    Caller caller = ddl.statement().caller();
    if (!caller.isAdministrator()) {
      Schema schema = ddl.schema();
      ddl.editor()
          .set(
              schema.with(
                  schema
                      .grants()
                      .change(
                          schema.grantKey(relation),
                          caller.user(),
                          Set.of(Privilege.OWNER),
                          false)));
    }
  }
}
