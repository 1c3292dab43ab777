package dev.varve.adapters;

import static org.jooq.impl.DSL.field;
import static org.jooq.impl.DSL.multiset;
import static org.jooq.impl.DSL.select;
import static org.jooq.impl.DSL.table;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Options;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.session.SqlSession;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.apache.ibatis.transaction.jdbc.JdbcTransactionFactory;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jooq.DSLContext;
import org.jooq.codegen.GenerationTool;
import org.jooq.impl.DSL;
import org.jooq.meta.jaxb.Configuration;
import org.jooq.meta.jaxb.Database;
import org.jooq.meta.jaxb.Generator;
import org.jooq.meta.jaxb.OnError;
import org.jooq.types.DayToSecond;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs jOOQ, MyBatis and Jdbi.
@Tag("acceptance")
class MappersTest {
  private static final String SCHEMA =
      """
      CREATE TYPE water AS ENUM ('fresh', 'salt');
      CREATE TABLE lake (id serial PRIMARY KEY, name varchar(40) UNIQUE, kind water);
      CREATE TABLE core (lake_id int REFERENCES lake, depth int CHECK (depth > 0), tags text[])
      """;

  public static class Lake {
    public Integer id;
    public String name;
  }

  public interface Lakes {
    @Insert("INSERT INTO lake (name) VALUES (#{name})")
    @Options(useGeneratedKeys = true, keyProperty = "id")
    void add(Lake lake);

    @Select("SELECT id, name FROM lake WHERE id = #{id} AND name IS NULL")
    Lake unnamed(int id);
  }

  @ParameterizedTest
  @EnumSource(names = {"EMBEDDED_AS_POSTGRESQL", "PORT"})
  void jooq_queries_reads_the_schema_and_generates_code(Target target, @TempDir Path directory)
      throws Exception {
    try (Target.Open db = target.open();
        Connection connection = db.connect()) {
      db.execute(SCHEMA + "; CREATE FUNCTION twice(n int) RETURNS int RETURN 2 * n");
      DSLContext sql = DSL.using(connection);
      var name = field("name", String.class);
      var id = field("id", Integer.class);
      assertEquals(1, sql.insertInto(table("lake"), name).values("Van").returning(id).fetchOne(id));
      assertEquals(
          List.of("Van"),
          sql.fetchValue(multiset(select(name).from("lake").where(id.in(1, 2)))).getValues(name));
      assertEquals(new DayToSecond(1, 2), sql.fetchValue(DSL.val(new DayToSecond(1, 2))));
      assertEquals(1, sql.meta().getTables("core").getFirst().getReferences().size());

      GenerationTool tool = new GenerationTool();
      tool.setConnection(connection);
      tool.run(
          new Configuration()
              .withOnError(OnError.FAIL)
              .withGenerator(
                  new Generator()
                      .withDatabase(new Database().withInputSchema("public"))
                      .withTarget(
                          new org.jooq.meta.jaxb.Target()
                              .withPackageName("g")
                              .withDirectory(directory.toString()))));
      assertTrue(Files.readString(directory.resolve("g/Keys.java")).contains("core_lake_id_fkey"));
      assertTrue(Files.readString(directory.resolve("g/enums/Water.java")).contains("salt"));
      assertTrue(Files.readString(directory.resolve("g/tables/Core.java")).contains("String[]"));
      assertTrue(Files.exists(directory.resolve("g/routines/Twice.java")));
    }
  }

  @ParameterizedTest
  @EnumSource
  void mybatis_binds_nulls_and_reads_keys(Target target) throws SQLException {
    try (Target.Open db = target.open()) {
      db.execute(SCHEMA);
      var configuration =
          new org.apache.ibatis.session.Configuration(
              new Environment("test", new JdbcTransactionFactory(), db.source()));
      configuration.addMapper(Lakes.class);
      try (SqlSession session = new SqlSessionFactoryBuilder().build(configuration).openSession()) {
        Lake lake = new Lake();
        session.getMapper(Lakes.class).add(lake);
        assertEquals(1, session.getMapper(Lakes.class).unnamed(lake.id).id);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void jdbi_runs_batches_arrays_and_savepoints(Target target) throws SQLException {
    try (Target.Open db = target.open();
        Handle handle = Jdbi.open(db.url())) {
      handle.createScript(SCHEMA).execute();
      handle.begin();
      var batch = handle.prepareBatch("INSERT INTO lake (name) VALUES (?)").add("Van").add("Tuz");
      assertEquals(List.of(1, 2), batch.executePreparedBatch("id").mapTo(int.class).list());
      handle.savepoint("full").execute("DELETE FROM lake");
      handle.rollbackToSavepoint("full").commit();
      assertEquals(
          "Tuz",
          handle
              .createQuery("SELECT name FROM lake WHERE id = ANY (:ids)")
              .bindArray("ids", Integer.class, 2, 3)
              .mapTo(String.class)
              .one());
    }
  }
}
