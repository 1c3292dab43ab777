package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Grants;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// Changes the stored privileges.
record GrantChange(DdlContext ddl) {
  private static final Set<EntryKind> TABLES =
      EnumSet.of(EntryKind.TABLE, EntryKind.VIEW, EntryKind.MATERIALIZED_VIEW);

  void apply(Ddl.Grant grant) {
    for (Entry entry : objects(grant)) {
      Set<Privilege> privileges = privileges(grant, entry);
      Privileges.requireOwner(ddl.statement(), entry);
      Grants grants = entry.grants();
      for (Name user : grant.users()) {
        grants = grants.change(user.text(), privileges, grant.revoke());
      }
      if (!grants.equals(entry.grants())) {
        ddl.put(entry.with(grants));
      }
    }
  }

  private List<Entry> objects(Ddl.Grant grant) {
    Schema schema = ddl.schema();
    List<Entry> objects = new ArrayList<>();
    for (Name name : grant.schemas()) {
      Namespace namespace = schema.namespace(name.text(), name.position());
      if (namespace.isSystem()) {
        throw DdlContext.error(
            SqlState.WRONG_OBJECT_TYPE, "schema", name, "is readable by every user");
      }
      if (grant.onSchema()) {
        objects.add(schema.entry(namespace.id()));
      } else {
        Privileges.requireOwner(ddl.statement(), schema.entry(namespace.id()));
        schema.catalog().dependents(namespace.id()).keySet().stream()
            .map(schema::entry)
            .filter(
                member ->
                    grant.onSequences()
                        ? member.kind() == EntryKind.SEQUENCE
                        : TABLES.contains(member.kind()))
            .forEach(objects::add);
      }
    }
    for (Name name : grant.relations()) {
      objects.add(schema.relation(name));
      if (grant.onSequences()) {
        DdlContext.requireKind(objects.getLast(), name, EntryKind.SEQUENCE);
      }
      if (objects.getLast().id() == 0) {
        throw DdlContext.error(
            SqlState.WRONG_OBJECT_TYPE, "table", name, "is readable by every user");
      }
    }
    return objects;
  }

  private static Set<Privilege> privileges(Ddl.Grant grant, Entry entry) {
    Set<Privilege> possible =
        grant.onSchema()
            ? EnumSet.of(Privilege.USAGE, Privilege.CREATE)
            : entry.kind() == EntryKind.SEQUENCE
                ? EnumSet.of(Privilege.USAGE, Privilege.SELECT, Privilege.UPDATE)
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
}
