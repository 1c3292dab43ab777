package dev.varve.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A tenant's results and scores are those of a table with only its rows.
final class TenantTest {
  private static final String RANKED =
      "SELECT id, round(MATCH(s) AGAINST(?1)::numeric, 5) FROM %s WHERE MATCH(s) AGAINST(?1) %s"
          + " ORDER BY MATCH(s) AGAINST(?1) DESC, id LIMIT 6";
  private static final String NEAREST =
      "SELECT id FROM %s WHERE true %s ORDER BY v <-> [3, 3], id LIMIT 6";
  private static final String COLUMNS = " (id INT, owner TEXT, s TEXT, v VECTOR(2))";

  private final Sql sql = new Sql();
  private final Random random = new Random(5);

  @AfterEach
  void close() {
    sql.close();
  }

  private void insert(String owner, int first, int count) {
    sql.load(
        "INSERT INTO t VALUES (?, ?, ?, ?)",
        count,
        i ->
            new Object[] {
              first + i,
              owner,
              random
                  .ints(1 + random.nextInt(6), 0, 3 + owner.length())
                  .mapToObj(n -> "word" + (char) ('a' + n % 26))
                  .collect(Collectors.joining(" ")),
              Datasets.gaussian(random, 2)
            });
  }

  private void create(String partitioning) {
    sql.run("CREATE TABLE t" + COLUMNS + partitioning);
    for (int i = 0; !partitioning.isEmpty() && i < 3; i++) {
      sql.run(
          "CREATE TABLE t%1$d PARTITION OF t FOR VALUES WITH (MODULUS 3, REMAINDER %1$d)"
              .formatted(i));
    }
    sql.run("CREATE TEXT INDEX words ON t (s) WITH (tenant = 'owner')");
    sql.run("CREATE VECTOR INDEX near ON t (v) WITH (tenant = 'owner')");
    insert("ann", 0, 30);
    insert("an", 100, 40);
    sql.optimize("words");
    sql.optimize("near");
    insert("ann", 50, 10);
    insert("x".repeat(500), 200, 1);
    sql.run("CREATE TABLE alone AS SELECT * FROM t WHERE owner = 'ann'");
    sql.run("CREATE TEXT INDEX ON alone (s)");
  }

  private void compare(String table, String filter) {
    for (String query : List.of("worda wordc", "+wordb -wordd wor*", "\"worda wordb\"")) {
      assertEquals(
          sql.run(RANKED.formatted("alone", ""), query),
          sql.run(RANKED.formatted(table, filter), query));
    }
    assertEquals(
        sql.run(NEAREST.formatted("alone", "")), sql.run(NEAREST.formatted(table, filter)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " PARTITION BY HASH (id)", " PARTITION BY HASH (owner)"})
  void other_tenants_change_nothing(String partitioning) {
    create(partitioning);
    sql.plans("ranked by", RANKED.formatted("t", "AND owner = 'ann'"), "worda");
    sql.plans("ranked by", NEAREST.formatted("t", "AND owner = 'ann'"));
    for (String filter :
        List.of(
            "owner = 'ann'",
            "owner IN ('ann', 'bob')",
            "owner = ANY ('{ann,NULL}')",
            "owner LIKE 'ann%'")) {
      compare("t", "AND " + filter);
      insert("other", 1000, 5);
    }
    assertEquals("200", sql.run(NEAREST.formatted("t", "AND owner = ?"), "x".repeat(500)));
    assertEquals("", sql.run(NEAREST.formatted("t", "AND owner = ?"), (Object) null));
    assertEquals(
        sql.run(NEAREST.formatted("t", "").replace("v <-> [3, 3]", "0 + (v <-> [3, 3])")),
        sql.run(NEAREST.formatted("t", "")));
    sql.verify();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " PARTITION BY HASH (id)"})
  void a_policy_on_the_tenant_allows_scores(String partitioning) {
    create(partitioning);
    sql.run("CREATE ROLE ann");
    sql.run("GRANT ALL ON t, alone TO ann");
    sql.run("ALTER TABLE t ENABLE ROW LEVEL SECURITY");
    sql.run("CREATE POLICY own ON t USING (owner = current_user)");
    sql.run("SET ROLE ann");
    compare("t", "");
    sql.plans("ranked by", RANKED.formatted("t", ""), "worda");
    sql.run("RESET ROLE");
    sql.run("CREATE POLICY public ON t USING (id > 120)");
    sql.run("SET ROLE ann");
    sql.rejects("depends on rows", RANKED.formatted("t", ""), "worda");
  }

  @Test
  void a_view_scores_without_the_rows_that_it_hides() {
    create("");
    sql.run("CREATE VIEW own AS SELECT id, s, v FROM t WHERE owner = current_user");
    sql.run("CREATE VIEW first AS SELECT id, s FROM t WHERE id < 10");
    sql.run("CREATE ROLE ann");
    sql.run("GRANT SELECT ON own, first, alone TO ann");
    sql.run("SET ROLE ann");
    compare("own", "");
    String before = sql.run(RANKED.formatted("first", ""), "worda wordb");
    sql.run("RESET ROLE");
    insert("ann", 2000, 20);
    sql.run("SET ROLE ann");
    assertEquals(before, sql.run(RANKED.formatted("first", ""), "worda wordb"));
  }

  @Test
  void the_tenant_column_can_change() {
    create("");
    sql.run("UPDATE t SET owner = NULL WHERE id = 100");
    sql.run("UPDATE t SET owner = 'new' WHERE id = 101");
    sql.run("ALTER TABLE t RENAME owner TO \"Team\"");
    assertEquals(
        "CREATE INDEX words ON public.t USING text (s) WITH (tenant='Team')",
        sql.run("SELECT pg_get_indexdef('words'::regclass)"));
    for (int pass = 0; pass < 2; pass++) {
      assertEquals("101", sql.run(NEAREST.formatted("t", "AND \"Team\" = 'new'")));
      assertEquals(
          "100", sql.run("SELECT id FROM t WHERE MATCH(s) AGAINST('w*') AND \"Team\" IS NULL"));
      assertEquals(
          "38", sql.run("SELECT count(*) FROM t WHERE MATCH(s) AGAINST('w*') AND \"Team\" = 'an'"));
      sql.optimize("words");
      sql.optimize("near");
    }
    sql.run("CREATE TABLE copy (LIKE t INCLUDING ALL)");
    sql.verify();
    sql.rejects(
        "needs the tenant column",
        "SELECT MATCH(s) AGAINST('a') FROM (SELECT DISTINCT s FROM t) x");
    sql.rejects("tenant column must be", "CREATE TEXT INDEX ON t (s) WITH (tenant = v)");
    sql.rejects("nobody", "CREATE TEXT INDEX ON t (s) WITH (tenant = nobody)");
    sql.run("ALTER TABLE t DROP \"Team\"");
    assertEquals("0", sql.run("SELECT count(*) FROM pg_indexes WHERE tablename = 't'"));
  }

  @ParameterizedTest
  @CsvSource({
    "INT, 7, 7::bigint",
    "UUID, md5('a')::uuid, upper(md5('a'))::uuid",
    "VARCHAR(3), lower('A'), chr(97)",
    "INT, 7, 7.00",
    "INT, 7, 7::float8",
    "TEXT, chr(97), chr(97)::char(3)",
    "VARCHAR(3), chr(97) || chr(32), chr(97)::char(3)",
    "TEXT, chr(97), chr(97)::name",
    "TEXT, chr(97), chr(65) COLLATE caseless",
    "TEXT, chr(97), ANY (ARRAY[chr(65) COLLATE caseless])",
    "TEXT, chr(97), chr(97)::citext"
  })
  void tenants_of_each_type(String type, String stored, String wanted) {
    createTypes();
    sql.run("CREATE TABLE t (id INT, owner " + type + ", s TEXT, v VECTOR(2))");
    sql.run("INSERT INTO t VALUES (1, " + stored + ", 'mug', [1, 1])");
    sql.run("CREATE TEXT INDEX ON t (s) WITH (tenant = owner)");
    sql.run("CREATE INDEX ON t USING hnsw (v vector_l2_ops) WITH (tenant = owner)");
    String filter = "AND owner = " + wanted;
    assertEquals("1 0.13076", sql.run(RANKED.formatted("t", filter), "mug"));
    assertEquals("1", sql.run(NEAREST.formatted("t", filter)));
  }

  private void createTypes() {
    sql.run("CREATE EXTENSION citext");
    sql.run("CREATE DOMAIN padded AS char(3)");
    sql.run(
        "CREATE COLLATION caseless (provider = icu, locale = 'und-u-ks-level2', deterministic ="
            + " false)");
  }

  /// Equal values of these types can have different texts.
  @ParameterizedTest
  @ValueSource(
      strings = {"char(3)", "padded", "citext", "numeric", "float8", "text COLLATE caseless"})
  void a_type_that_would_split_a_tenant_is_rejected(String type) {
    createTypes();
    sql.run("CREATE TABLE t (owner " + type + ", other INT, s TEXT, v VECTOR(2))");
    for (String index : List.of("TEXT INDEX i ON t (s)", "VECTOR INDEX i ON t (v)")) {
      sql.rejects("tenant column must be", "CREATE " + index + " WITH (tenant = owner)");
      sql.run("CREATE " + index + " WITH (tenant = other)");
      sql.rejects(
          "tenant column must be", "ALTER TABLE t ALTER other TYPE " + type + " USING NULL");
      sql.run("DROP INDEX i");
    }
  }

  @Test
  void null_is_a_tenant_of_its_own() {
    sql.run("CREATE TABLE t (id INT, owner TEXT, s TEXT, v VECTOR(2))");
    sql.run("INSERT INTO t VALUES (1, NULL, 'mug', [1, 1])");
    sql.run("INSERT INTO t VALUES (2, '', 'mug', [1, 2]), (3, '-', 'mug', [1, 3])");
    sql.run("INSERT INTO t VALUES (4, 'null', 'mug', [1, 4])");
    sql.run("CREATE TEXT INDEX ON t (s) WITH (tenant = owner)");
    sql.run("CREATE VECTOR INDEX ON t (v) WITH (tenant = owner)");
    for (String filter : List.of("AND owner IS NULL", "AND owner IS NOT DISTINCT FROM NULL")) {
      assertEquals("1 0.13076", sql.run(RANKED.formatted("t", filter), "mug"));
      assertEquals("1", sql.run(NEAREST.formatted("t", filter)));
    }
    String either = "AND (owner = '' OR owner IS NULL)";
    assertEquals("1 0.13076 2 0.13076", sql.run(RANKED.formatted("t", either), "mug"));
    assertEquals(2, sql.rows(NEAREST.formatted("t", either)).size());
    assertEquals(4, sql.rows(NEAREST.formatted("t", "")).size());
  }

  @Test
  @Tag("slow")
  void large_and_small_tenants_share_an_index() {
    sql.run("CREATE TABLE t (id INT PRIMARY KEY, owner INT, v VECTOR(24))");
    sql.load(
        "INSERT INTO t VALUES (?, ?, ?)",
        9000,
        i -> new Object[] {i, i % 3 < 2 ? i % 3 : 2 + i % 1000, Datasets.gaussian(random, 24)});
    sql.run("CREATE VECTOR INDEX ON t (v) WITH (tenant = owner)");
    for (String filter : List.of("owner = 0", "owner = 4", "owner IN (1, 7)", "true")) {
      String query = "SELECT id FROM t WHERE " + filter + " ORDER BY (v <-> ?) LIMIT 10";
      double recall = 0;
      for (int i = 0; i < 20; i++) {
        float[] target = Datasets.gaussian(random, 24);
        recall +=
            Datasets.recall(sql.ids(query, target), sql.ids(query.replace("BY", "BY 0 +"), target))
                / 20;
      }
      assertTrue(recall >= 0.97, filter + ": " + recall);
    }
  }
}
