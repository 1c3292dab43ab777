package dev.varve.spring.library;

import static org.assertj.core.api.Assertions.assertThat;

import dev.varve.junit.VarveTest;
import dev.varve.spring.library.Library.Title;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.jdbc.Sql;

@Tag("acceptance")
@VarveTest
@SpringBootTest(
    properties = {
      "logging.level.root=warn",
      "spring.liquibase.enabled=false",
      "spring.datasource.url=jdbc:unknown:production",
      "spring.flyway.url=jdbc:unknown:production",
      "spring.flyway.locations=classpath:library/strict",
      "spring.jpa.hibernate.ddl-auto=validate",
      "varve.directory=target/never-opened"
    })
class ClonesTest {
  @BeforeAll
  static void addTitle(@Autowired Titles titles) {
    titles.save(Title.of("Of the class"));
  }

  @RepeatedTest(3)
  @Sql(statements = "INSERT INTO title (name) VALUES ('Of the script')")
  void each_test_commits_to_its_own_clone(@Autowired Titles titles) {
    CompletableFuture.runAsync(() -> titles.save(Title.of("Of the test"))).join();
    assertThat(titles.count()).isEqualTo(4);
    assertThat(Path.of("target/never-opened")).doesNotExist();
  }

  @Nested
  class Inner {
    @Test
    void starts_from_the_enclosing_class(@Autowired Titles titles) {
      assertThat(titles.count()).isEqualTo(2);
    }
  }
}
