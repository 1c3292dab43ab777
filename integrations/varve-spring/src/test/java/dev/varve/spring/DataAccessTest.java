package dev.varve.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.data.jdbc.autoconfigure.DataJdbcRepositoriesAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcClientAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.data.annotation.Id;
import org.springframework.data.annotation.Version;
import org.springframework.data.domain.Page;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Pageable;
import org.springframework.data.domain.Sort;
import org.springframework.data.jdbc.core.JdbcAggregateTemplate;
import org.springframework.data.jdbc.repository.config.EnableJdbcRepositories;
import org.springframework.data.jdbc.repository.query.Modifying;
import org.springframework.data.jdbc.repository.query.Query;
import org.springframework.data.relational.core.mapping.Table;
import org.springframework.data.relational.core.sql.LockMode;
import org.springframework.data.relational.repository.Lock;
import org.springframework.data.repository.ListCrudRepository;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.core.simple.SimpleJdbcInsert;
import org.springframework.jdbc.support.GeneratedKeyHolder;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/// Spring's data access libraries on a fully auto-configured application.
class DataAccessTest {
  private static ConfigurableApplicationContext context;

  private final JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
  private final JdbcClient client = context.getBean(JdbcClient.class);
  private final Robots robots = context.getBean(Robots.class);

  enum State {
    IDLE,
    BUSY
  }

  record Part(String name, int count) {}

  @Table
  record Robot(@Id Long id, @Version Integer version, String name, State state, List<Part> parts) {}

  record Route(@Id Long id, List<String> stops) {}

  @SuppressWarnings("ArrayRecordComponent")
  record Sighting(@Id Long id, float[] embedding) {}

  record Sample(
      @Id UUID id,
      boolean flag,
      short tiny,
      float ratio,
      BigDecimal price,
      Instant seen,
      OffsetDateTime zoned,
      LocalDateTime stamp,
      LocalDate made,
      LocalTime clock,
      byte[] data) {}

  interface Robots extends ListCrudRepository<Robot, Long> {
    Page<Robot> findByStateIn(Collection<State> states, Pageable page);

    List<Robot> findTop2ByNameContainingIgnoreCaseOrderByNameDesc(String part);

    boolean existsByName(String name);

    @Lock(LockMode.PESSIMISTIC_WRITE)
    Optional<Robot> findByName(String name);

    @Modifying
    @Query("UPDATE robot SET state = :state WHERE (:name IS NULL OR name = :name)")
    int assign(State state, @Nullable String name);
  }

  /// Leaves out the libraries that are on the class path for other tests.
  @ImportAutoConfiguration({
    VarveAutoConfiguration.class,
    DataSourceTransactionManagerAutoConfiguration.class,
    TransactionAutoConfiguration.class,
    JdbcTemplateAutoConfiguration.class,
    JdbcClientAutoConfiguration.class,
    DataJdbcRepositoriesAutoConfiguration.class
  })
  @EnableJdbcRepositories(considerNestedRepositories = true)
  static class Application {}

  @BeforeAll
  static void start() {
    context =
        new SpringApplicationBuilder(Application.class)
            .properties(
                "varve.in-memory=true",
                "varve.product=varve",
                "logging.level.root=warn",
                "spring.main.banner-mode=off")
            .run();
  }

  @AfterAll
  static void stop() {
    context.close();
  }

  @BeforeEach
  void createTables() {
    jdbc.execute(
        """
        DROP TABLE IF EXISTS part, robot, sample;
        CREATE TABLE robot (id BIGINT GENERATED BY DEFAULT AS IDENTITY PRIMARY KEY, version INT,
          name VARCHAR(20) NOT NULL UNIQUE, state TEXT DEFAULT 'IDLE');
        CREATE TABLE part (robot BIGINT REFERENCES robot, robot_key INT, name TEXT, count INT);
        CREATE TABLE sample (id UUID PRIMARY KEY DEFAULT gen_random_uuid(), flag BOOLEAN,
          tiny SMALLINT, ratio REAL, price NUMERIC(8,2), seen TIMESTAMPTZ, zoned TIMESTAMPTZ,
          stamp TIMESTAMP, made DATE, clock TIME, data BYTEA)
        """);
  }

  private static Robot robot(String name) {
    return new Robot(null, null, name, State.IDLE, List.of(new Part("arm", 2), new Part("eye", 1)));
  }

  @Test
  void an_array_of_floats_is_a_vector() {
    jdbc.execute("CREATE TABLE sighting (id BIGSERIAL PRIMARY KEY, embedding VECTOR(2))");
    JdbcAggregateTemplate template = context.getBean(JdbcAggregateTemplate.class);
    Sighting saved = template.save(new Sighting(null, new float[] {1, 2.5f}));
    assertThat(template.findById(saved.id(), Sighting.class).embedding()).containsExactly(1, 2.5f);
    Sighting empty = template.save(new Sighting(null, null));
    assertThat(template.findById(empty.id(), Sighting.class).embedding()).isNull();
  }

  @Test
  void a_list_is_an_array_column() {
    jdbc.execute("CREATE TABLE route (id BIGSERIAL PRIMARY KEY, stops TEXT[])");
    JdbcAggregateTemplate template = context.getBean(JdbcAggregateTemplate.class);
    Route saved = template.save(new Route(null, List.of("dock", "bay")));
    assertThat(template.findById(saved.id(), Route.class)).isEqualTo(saved);
  }

  @Test
  void repositories_save_find_lock_and_delete_aggregates() {
    List<Robot> saved = robots.saveAll(List.of(robot("Ada"), robot("a_b"), robot("Bo")));
    assertThat(robots.findAllById(saved.stream().map(Robot::id).toList())).isEqualTo(saved);
    Page<Robot> page =
        robots.findByStateIn(
            List.of(State.IDLE),
            PageRequest.of(1, 2, Sort.by(Sort.Order.asc("name").nullsFirst())));
    assertThat(page.getContent()).containsExactly(saved.get(1));
    assertThat(robots.findTop2ByNameContainingIgnoreCaseOrderByNameDesc("A_"))
        .containsExactly(saved.get(1));
    assertThat(robots.existsByName("Bo")).isTrue();
    assertThat(robots.findByName("Bo")).contains(saved.get(2));
    assertThat(robots.assign(State.BUSY, null)).isEqualTo(3);
    assertThat(robots.assign(State.BUSY, "Bo")).isEqualTo(1);

    robots.save(saved.get(0));
    assertThatThrownBy(() -> robots.save(saved.get(0)))
        .isInstanceOf(OptimisticLockingFailureException.class);
    robots.deleteById(saved.get(0).id());
    assertThat(robots.count()).isEqualTo(2);
    robots.deleteAll();
    assertThat(jdbc.queryForObject("SELECT count(*) FROM part", int.class)).isZero();
  }

  @Test
  void java_types_survive_spring_data_and_the_row_mappers() {
    JdbcAggregateTemplate template = context.getBean(JdbcAggregateTemplate.class);
    Instant now = Instant.parse("2026-03-29T01:30:00.123456Z");
    Sample saved =
        template.save(
            new Sample(
                null,
                true,
                (short) 7,
                0.1f,
                new BigDecimal("9.90"),
                now,
                OffsetDateTime.parse("2026-01-01T00:00Z"),
                LocalDateTime.parse("2026-01-02T03:04:05.5"),
                LocalDate.parse("1999-12-31"),
                LocalTime.parse("23:59:58"),
                new byte[] {1, -1}));
    assertThat(template.findById(saved.id(), Sample.class))
        .usingRecursiveComparison()
        .isEqualTo(saved);
    assertThat(
            client
                .sql("SELECT * FROM sample WHERE seen = ?")
                .param(now)
                .query(Sample.class)
                .single())
        .usingRecursiveComparison()
        .isEqualTo(saved);
  }

  @Test
  void templates_return_keys_and_translate_errors() {
    GeneratedKeyHolder keys = new GeneratedKeyHolder();
    client.sql("INSERT INTO robot (name) VALUES (:name)").param("name", "a").update(keys);
    assertThat(keys.getKeyAs(Long.class)).isEqualTo(1);
    SimpleJdbcInsert insert =
        new SimpleJdbcInsert(jdbc).withTableName("ROBOT").usingGeneratedKeyColumns("id");
    assertThat(insert.executeAndReturnKey(Map.of("name", "b"))).isEqualTo(2L);
    assertThat(
            jdbc.batchUpdate(
                "DELETE FROM robot WHERE id = ?", List.of(new Object[] {2}, new Object[] {9})))
        .containsExactly(1, 0);
    assertThatThrownBy(() -> insert.execute(Map.of("name", "a")))
        .isInstanceOf(DuplicateKeyException.class);
    assertThatThrownBy(
            () ->
                jdbc.batchUpdate(
                    "INSERT INTO robot (name) VALUES (?)", List.<Object[]>of(new Object[] {"a"})))
        .isInstanceOf(DuplicateKeyException.class);
    assertThatThrownBy(() -> insert.execute(Map.of("name", "x".repeat(21))))
        .isInstanceOf(DataIntegrityViolationException.class);
    assertThatThrownBy(() -> jdbc.execute("SELEC 1")).isInstanceOf(BadSqlGrammarException.class);
    assertThat(jdbc.queryForRowSet("SELECT * FROM robot").next()).isTrue();
  }

  @Test
  void transactions_nest_and_leave_pooled_connections_clean() {
    PlatformTransactionManager manager = context.getBean(PlatformTransactionManager.class);
    TransactionTemplate outer = new TransactionTemplate(manager);
    outer.setIsolationLevel(TransactionDefinition.ISOLATION_SERIALIZABLE);
    outer.setTimeout(600);
    TransactionTemplate nested = new TransactionTemplate(manager);
    nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
    outer.executeWithoutResult(
        _ -> {
          robots.save(robot("kept"));
          nested.executeWithoutResult(
              status -> {
                robots.save(robot("undone"));
                status.setRollbackOnly();
              });
        });
    outer.setReadOnly(true);
    assertThatThrownBy(() -> outer.executeWithoutResult(_ -> jdbc.update("DELETE FROM part")))
        .hasMessageContaining("read-only");
    robots.save(robot("later"));
    assertThat(robots.findAll()).extracting(Robot::name).containsExactly("kept", "later");
  }
}
