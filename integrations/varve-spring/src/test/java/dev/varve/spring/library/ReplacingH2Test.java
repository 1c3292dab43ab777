package dev.varve.spring.library;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.varve.spring.library.Library.Title;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quartz.JobBuilder;
import org.quartz.JobExecutionContext;
import org.quartz.Scheduler;
import org.quartz.TriggerBuilder;
import org.springframework.batch.core.BatchStatus;
import org.springframework.batch.core.job.Job;
import org.springframework.batch.core.job.parameters.JobParameters;
import org.springframework.batch.core.launch.JobOperator;
import org.springframework.batch.core.repository.JobRepository;
import org.springframework.batch.core.step.builder.StepBuilder;
import org.springframework.batch.infrastructure.repeat.RepeatStatus;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.data.jpa.test.autoconfigure.DataJpaTest;
import org.springframework.boot.jdbc.test.autoconfigure.JdbcTest;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.simple.JdbcClient;

/// Runs an application as it would run with H2: without a URL, a driver or a dialect.
@Tag("acceptance")
class ReplacingH2Test {
  private static final String NO_FLYWAY = "spring.flyway.enabled=false";
  private static final String NO_LIQUIBASE = "spring.liquibase.enabled=false";
  private static final Semaphore FIRED = new Semaphore(0);

  public static class Reminder implements org.quartz.Job {
    @Override
    public void execute(JobExecutionContext context) {
      FIRED.release(context.getMergedJobDataMap().getInt("permits"));
    }
  }

  private static ConfigurableApplicationContext start(String... properties) {
    return new SpringApplicationBuilder(Library.class)
        .properties("spring.main.banner-mode=off", "logging.level.root=warn")
        .properties(properties)
        .run();
  }

  private static List<String> query(ApplicationContext context, String sql) {
    return context.getBean(JdbcClient.class).sql(sql).query(String.class).list();
  }

  @Test
  void hibernate_batch_and_quartz_create_their_tables_in_memory() throws Exception {
    try (var context =
        start(
            NO_FLYWAY,
            NO_LIQUIBASE,
            "spring.quartz.job-store-type=jdbc",
            "spring.jpa.defer-datasource-initialization=true",
            "spring.sql.init.data-locations=classpath:library/data.sql")) {
      Titles titles = context.getBean(Titles.class);
      JobRepository jobs = context.getBean(JobRepository.class);
      Job job =
          new org.springframework.batch.core.job.builder.JobBuilder("acquire", jobs)
              .start(
                  new StepBuilder("save", jobs)
                      .tasklet(
                          (_, _) -> {
                            titles.save(Title.of("Ice cores"));
                            return RepeatStatus.FINISHED;
                          })
                      .build())
              .build();
      assertThat(context.getBean(JobOperator.class).start(job, new JobParameters()).getStatus())
          .isEqualTo(BatchStatus.COMPLETED);
      assertThat(query(context, "SELECT status FROM batch_step_execution"))
          .containsExactly("COMPLETED");
      assertThat(titles.findByNameStartingWith("Ice")).hasSize(2);

      context
          .getBean(Scheduler.class)
          .scheduleJob(
              JobBuilder.newJob(Reminder.class).storeDurably().usingJobData("permits", 2).build(),
              TriggerBuilder.newTrigger().build());
      assertThat(FIRED.tryAcquire(2, 2, MINUTES)).isTrue();
      assertThat(query(context, "SELECT job_name FROM qrtz_job_details")).hasSize(1);
    }
  }

  @Test
  void migrations_run_once_in_a_directory(@TempDir Path directory) {
    for (int run = 1; run <= 2; run++) {
      try (var context =
          start(
              "varve.directory=" + directory,
              "spring.flyway.locations=classpath:library/{vendor}",
              "spring.flyway.baseline-on-migrate=true",
              "spring.flyway.baseline-version=0",
              "spring.liquibase.change-log=classpath:library/changes.sql",
              "spring.liquibase.analytics-enabled=false",
              "spring.jpa.hibernate.ddl-auto=validate")) {
        context.getBean(Titles.class).save(Title.of("Tree rings"));
        assertThat(context.getBean(Titles.class).findAll()).hasSize(run);
        assertThat(query(context, "SELECT name FROM branch")).containsExactly("north");
      }
    }
  }

  @Nested
  @DataJpaTest(
      showSql = false,
      properties = {NO_FLYWAY, NO_LIQUIBASE, "varve.directory=target/never-opened"})
  class JpaSlice {
    @Test
    void gets_a_database_in_memory(@Autowired Titles titles) {
      titles.save(Title.of("Lake beds"));
      assertThat(titles.findByNameStartingWith("Lake")).hasSize(1);
      assertThat(Path.of("target/never-opened")).doesNotExist();
    }
  }

  @Nested
  @JdbcTest(
      properties = {
        NO_FLYWAY,
        NO_LIQUIBASE,
        "spring.datasource.url=jdbc:unknown:production",
        "spring.sql.init.schema-locations=classpath:library/postgresql/V1__title.sql",
        "spring.sql.init.data-locations=classpath:library/data.sql"
      })
  class JdbcSlice {
    @Test
    void replaces_the_configured_database(@Autowired ApplicationContext context) {
      assertThat(query(context, "SELECT name FROM title")).containsExactly("Ice ages");
    }
  }
}
