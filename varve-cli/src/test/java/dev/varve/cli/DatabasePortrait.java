package dev.varve.cli;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/// Describes a database by its catalog and its behaviour, without object identifiers and without
/// `pg_dump`.
final class DatabasePortrait {
  private static final String OWN = "::regnamespace::text !~ '^(pg_|information_schema)'";

  /// Those of extensions differ between the servers.
  private static final String RELATIONS =
      "SELECT oid FROM pg_class WHERE relnamespace"
          + OWN
          + " AND oid NOT IN (SELECT objid FROM pg_depend WHERE deptype = 'e')";

  /// Reloading moves casts and parentheses, and PostgreSQL omits default operator classes.
  private static final String SPELLING =
      "[()]|::text(\\[])?| (int4|range|\\w+_hstore|\\w+_ltree)_ops";

  /// Views of the system tables depend on the server.
  private static final String PROBED =
      " AND relkind IN ('r', 'p', 'v', 'm') AND relname !~ '_state_' AND"
          + " coalesce(pg_get_viewdef(oid), '') !~ 'pg_|information_schema'";

  private static final String CATALOG =
      """
      SELECT 'relation', oid::regclass, relkind, relpersistence, relowner::regrole, relrowsecurity,
        relforcerowsecurity, relispopulated, reloptions, pg_get_expr(relpartbound, oid),
        CASE relkind WHEN 'r' THEN relreplident END, obj_description(oid, 'pg_class')
      FROM pg_class WHERE oid IN (@relations);
      SELECT 'column', attrelid::regclass, attname, format_type(atttypid, atttypmod), attnotnull,
        attidentity, attgenerated, atthasdef, ARRAY(SELECT unnest(attacl)::text ORDER BY 1),
        (SELECT collname FROM pg_collation WHERE oid = attcollation AND collnamespace@own),
        col_description(attrelid, attnum)
      FROM pg_attribute WHERE attnum > 0 AND NOT attisdropped
        AND attrelid IN (@relations AND relkind NOT IN ('i', 'I'));
      SELECT 'constraint', conrelid::regclass, contypid::regtype, contype, convalidated, conenforced,
        regexp_replace(conname, '.*_not_null.*', ''), condeferrable, condeferred,
        CASE contype WHEN 'c' THEN connoinherit::text ELSE pg_get_constraintdef(oid) END
      FROM pg_constraint WHERE contype <> 't' AND conparentid = 0
        AND (conrelid IN (@relations) OR contypid <> 0 AND connamespace@own);
      SELECT 'index', regexp_replace(pg_get_indexdef(indexrelid), '@spelling', '', 'g')
      FROM pg_index WHERE indrelid IN (@relations);
      SELECT 'parent', inhrelid::regclass, inhparent::regclass FROM pg_inherits;
      SELECT 'grant', oid::regclass, unnest(coalesce(relacl,
        acldefault(CASE relkind WHEN 'S' THEN 's' ELSE 'r' END::"char", relowner)))
      FROM pg_class WHERE oid IN (@relations);
      SELECT 'trigger', translate(pg_get_triggerdef(oid), '()', ''), tgenabled
      FROM pg_trigger WHERE NOT tgisinternal;
      SELECT 'policy', tablename, policyname, permissive, roles, cmd FROM pg_policies;
      SELECT 'routine', oid::regprocedure, prorettype::regtype, provolatile, proisstrict, prosecdef,
        proconfig, proowner::regrole FROM pg_proc WHERE pronamespace@own
        AND oid NOT IN (SELECT objid FROM pg_depend WHERE deptype IN ('e', 'i'));
      SELECT 'sequence', * FROM pg_sequences;
      SELECT 'enum', enumtypid::regtype, array_agg(enumlabel ORDER BY enumsortorder)
      FROM pg_enum GROUP BY enumtypid;
      SELECT 'collation', collname, collprovider, collisdeterministic, collcollate, left(colllocale, 2)
      FROM pg_collation WHERE collnamespace@own;
      SELECT 'member', roleid::regrole, member::regrole, admin_option, inherit_option, set_option
      FROM pg_auth_members WHERE member::regrole::text !~ '^pg_';
      SELECT 'default grant', defaclrole::regrole, defaclobjtype, unnest(defaclacl) FROM pg_default_acl;
      SELECT 'published', * FROM pg_publication_tables;
      SELECT 'subscription', subname, suborigin, subrunasowner, subpublications FROM pg_subscription
      """;

  private DatabasePortrait() {}

  /// Returns one line for each fact. Only sequences are changed.
  static List<String> of(PgEndpoint database) throws SQLException {
    List<String> lines = new ArrayList<>();
    try (Connection connection = database.connect()) {
      PgEndpoint.rows(connection, "SET search_path = public; SET TIME ZONE 'UTC'");
      for (String query :
          CATALOG
              .replace("@relations", RELATIONS)
              .replace("@own", OWN)
              .replace("@spelling", SPELLING)
              .split(";", -1)) {
        lines.addAll(PgEndpoint.rows(connection, query));
      }
      List<String> names =
          PgEndpoint.rows(connection, "SELECT oid::regclass FROM (" + RELATIONS + PROBED + ") r");
      connection.setAutoCommit(false);
      for (String probe :
          List.of(
              "SELECT * FROM @",
              "INSERT INTO @ DEFAULT VALUES",
              "INSERT INTO @ TABLE @",
              "DELETE FROM @")) {
        for (String name : names) {
          String sql = probe.replace("@", name);
          lines.add(sql + " => " + outcome(connection, sql));
        }
      }
    }
    return lines;
  }

  private static String outcome(Connection connection, String sql) throws SQLException {
    try {
      return PgEndpoint.rows(connection, sql).toString();
    } catch (SQLException _) {
      return "error";
    } finally {
      connection.rollback();
    }
  }
}
