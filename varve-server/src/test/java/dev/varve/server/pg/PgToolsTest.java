package dev.varve.server.pg;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.TestServer;
import dev.varve.server.compat.Programs;
import java.io.InputStream;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs psql, pgbench and psycopg.
@Tag("acceptance")
final class PgToolsTest {
  @AutoClose private final TestServer server = new TestServer("pg-port=0", "password=secret");

  private String target() {
    return "host=127.0.0.1 user=default password=secret port="
        + server.server.pgPort().orElseThrow();
  }

  private String psql(String script) throws Exception {
    return Programs.run(script, "psql", "-XA", "-v", "ON_ERROR_STOP=1", target());
  }

  private static void contains(String output, String... parts) {
    for (String part : parts) {
      assertTrue(output.contains(part), part + " is not in:\n" + output);
    }
  }

  @Test
  void every_describe_command_of_psql_runs() throws Exception {
    StringBuilder script = new StringBuilder("CREATE TABLE t (id serial PRIMARY KEY);\n");
    String commands =
        "d da dA dAc dAf dAo dAp db dc dconfig dC dd dD ddp dE des det deu dew df dF dFd dFp dFt"
            + " dg di dl dL dm dn do dO dp dP drds dRs ds dt dT du dv dx dX dy";
    for (String command : commands.split(" ", -1)) {
      script.append(
          "\\%1$s\n\\%1$s+%2$s\n".formatted(command, command.matches("d[AFPR].*|dx") ? "" : "S"));
    }
    contains(
        psql(script + "\\dRp\n\\l+\n\\d+ pg_class\n\\d+ t\n"),
        "relname|name",
        "pg_catalog|md5|text");
  }

  @Test
  void psql_describes_and_copies() throws Exception {
    contains(
        psql(
            """
            CREATE TABLE p (id SERIAL PRIMARY KEY, n VARCHAR(10) NOT NULL UNIQUE DEFAULT 'x' CHECK (n <> ''));
            CREATE TABLE c (id INT REFERENCES p ON DELETE CASCADE, x NUMERIC(5,2), v VECTOR(3));
            CREATE INDEX down ON c (x DESC);
            CREATE VIEW v AS SELECT x FROM c;
            GRANT SELECT ON p TO PUBLIC;
            COPY p (n) FROM STDIN;
            a
            b
            \\.
            \\copy p TO STDOUT CSV HEADER
            \\dt
            \\dt+ p*
            \\d
            \\d p
            \\d+ c
            \\d down
            \\d+ v
            \\di
            \\dv
            \\dn
            \\dp
            \\l
            """),
        "COPY 2",
        "id,n\n1,a\n2,b\n",
        "public|c|table|default\npublic|p|table|default\n(2 rows)",
        "public|v|view|default",
        "id|integer||not null|nextval('p_id_seq'::regclass)",
        "n|character varying(10)||not null|'x'",
        "v|vector(3)",
        "\"p_pkey\" PRIMARY KEY, btree (id)",
        "UNIQUE CONSTRAINT, btree (n)",
        "CHECK (n::text <> ''::text)",
        "\"down\" btree (x DESC)",
        "TABLE \"c\" CONSTRAINT \"c_id_fkey\" FOREIGN KEY (id) REFERENCES p(id) ON DELETE CASCADE",
        "Foreign-key constraints:",
        "btree, for table \"public.c\"",
        "View definition:\n SELECT x\n   FROM c;",
        "=r/default",
        "varve|default|UTF8");
  }

  @Test
  void pgbench_initializes_and_keeps_its_balances_in_every_mode() throws Exception {
    Programs.run("", "pgbench", "-i", "-q", "--foreign-keys", target());
    for (String mode : List.of("simple", "extended", "prepared")) {
      contains(
          Programs.run("", "pgbench", "-n", "-M", mode, "-c", "4", "-t", "50", target()),
          "processed: 200/200");
    }
    contains(
        psql(
            """
            SELECT count(*), sum(delta) = (SELECT sum(abalance) FROM pgbench_accounts), sum(delta) = (SELECT sum(tbalance) FROM pgbench_tellers),
              sum(delta) = (SELECT sum(bbalance) FROM pgbench_branches), (SELECT count(*) FROM pgbench_accounts) FROM pgbench_history
            """),
        "600|t|t|t|100000");
    contains(
        Programs.run("", "pgbench", "-S", "-c", "2", "-t", "100", target()),
        "end.",
        "processed: 200/200");
  }

  @Test
  void psycopg_works() throws Exception {
    try (InputStream script = getClass().getResourceAsStream("client.py")) {
      assertEquals(
          "ok\n", Programs.run(new String(script.readAllBytes(), UTF_8), "python3", "-", target()));
    }
  }
}
