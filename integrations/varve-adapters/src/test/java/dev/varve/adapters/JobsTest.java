package dev.varve.adapters;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Properties;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.quartz.JobExecutionContext;
import org.quartz.Scheduler;
import org.quartz.TriggerBuilder;
import org.quartz.impl.StdSchedulerFactory;
import org.quartz.impl.jdbcjobstore.JobStoreTX;
import org.quartz.impl.jdbcjobstore.PostgreSQLDelegate;
import org.quartz.utils.ConnectionProvider;
import org.quartz.utils.DBConnectionManager;
import org.springframework.batch.core.job.Job;
import org.springframework.batch.core.job.builder.JobBuilder;
import org.springframework.batch.core.job.parameters.JobParameters;
import org.springframework.batch.core.job.parameters.JobParametersBuilder;
import org.springframework.batch.core.launch.JobInstanceAlreadyCompleteException;
import org.springframework.batch.core.launch.support.TaskExecutorJobOperator;
import org.springframework.batch.core.repository.JobRepository;
import org.springframework.batch.core.repository.support.JdbcJobRepositoryFactoryBean;
import org.springframework.batch.core.step.builder.StepBuilder;
import org.springframework.batch.infrastructure.repeat.RepeatStatus;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.task.SyncTaskExecutor;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.jdbc.support.JdbcTransactionManager;

/// Runs Quartz and Spring Batch on their schemas for PostgreSQL.
@Tag("acceptance")
class JobsTest {
  private static final BlockingQueue<String> FIRED = new LinkedBlockingQueue<>();

  public static class Report implements org.quartz.Job {
    @Override
    public void execute(JobExecutionContext context) {
      FIRED.add(context.getMergedJobDataMap().getString("lake"));
    }
  }

  private record Connections(Target.Open db) implements ConnectionProvider {
    @Override
    public java.sql.Connection getConnection() throws java.sql.SQLException {
      return db.connect();
    }

    @Override
    public void initialize() {}

    @Override
    public void shutdown() {}
  }

  private static void load(Target.Open db, String script) {
    new ResourceDatabasePopulator(new ClassPathResource(script)).execute(db.source());
  }

  @ParameterizedTest
  @EnumSource(names = {"EMBEDDED", "PORT"})
  void quartz_stores_and_fires_a_clustered_job(Target target) throws Exception {
    try (Target.Open db = target.open()) {
      load(db, "org/quartz/impl/jdbcjobstore/tables_postgres.sql");
      DBConnectionManager.getInstance().addConnectionProvider("test", new Connections(db));
      Properties properties = new Properties();
      properties.put("org.quartz.threadPool.threadCount", "1");
      properties.put("org.quartz.jobStore.class", JobStoreTX.class.getName());
      properties.put("org.quartz.jobStore.driverDelegateClass", PostgreSQLDelegate.class.getName());
      properties.put("org.quartz.jobStore.dataSource", "test");
      properties.put("org.quartz.jobStore.isClustered", "true");
      Scheduler scheduler = new StdSchedulerFactory(properties).getScheduler();
      try {
        scheduler.scheduleJob(
            org.quartz.JobBuilder.newJob(Report.class).usingJobData("lake", "Van").build(),
            TriggerBuilder.newTrigger().build());
        scheduler.start();
        assertEquals("Van", FIRED.poll(2, MINUTES));
      } finally {
        scheduler.shutdown(true);
      }
      assertEquals(List.of(), db.query("SELECT trigger_name FROM qrtz_triggers"));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"EMBEDDED_AS_POSTGRESQL", "PORT"})
  void spring_batch_runs_a_job_once(Target target) throws Exception {
    try (Target.Open db = target.open()) {
      load(db, "org/springframework/batch/core/schema-postgresql.sql");
      var source = db.source();
      JdbcJobRepositoryFactoryBean factory = new JdbcJobRepositoryFactoryBean();
      factory.setDataSource(source);
      factory.setTransactionManager(new JdbcTransactionManager(source));
      factory.afterPropertiesSet();
      JobRepository jobs = factory.getObject();
      TaskExecutorJobOperator operator = new TaskExecutorJobOperator();
      operator.setJobRepository(jobs);
      operator.setTaskExecutor(new SyncTaskExecutor());
      Job job =
          new JobBuilder("survey", jobs)
              .start(
                  new StepBuilder("count", jobs).tasklet((_, _) -> RepeatStatus.FINISHED).build())
              .build();
      JobParameters parameters =
          new JobParametersBuilder().addLong("year", 2024L).toJobParameters();
      operator.start(job, parameters);
      assertEquals(List.of("COMPLETED"), db.query("SELECT status FROM batch_step_execution"));
      assertThrows(
          JobInstanceAlreadyCompleteException.class, () -> operator.start(job, parameters));
    }
  }
}
