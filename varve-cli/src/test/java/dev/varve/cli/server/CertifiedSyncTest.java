package dev.varve.cli.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.cli.Ran;
import dev.varve.server.VarveServer;
import dev.varve.server.config.ServerConfig;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A device logs in at its base with a certificate.
@Tag("slow")
final class CertifiedSyncTest {
  @Test
  void a_device_needs_no_password(@TempDir Path root) throws Exception {
    // One self-signed certificate, for the name "base", serves both sides.
    Fleet.createCertificate(root);
    String certificate = root.resolve("cert.pem").toString();
    Path key = root.resolve("key.pem");
    String device = root.resolve("device").toString();
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
    ServerConfig config =
        ServerConfig.defaults()
            .with("port", "0")
            .with("pg-port", "0")
            .with("http-port", "off")
            .with("password", "secret")
            .with("tls-cert", certificate)
            .with("tls-key", key.toString())
            .with("tls-client-ca", certificate);
    try (Database base = Database.inMemory();
        VarveServer server = VarveServer.start(base.store(), config)) {
      Session session = base.session();
      session.execute("CREATE USER base").close();
      session.execute("SELECT sync_grant('base', 'r1', 't')").close();
      Ran.varve(
          "-d", device, "sql", "CREATE TABLE t (i int PRIMARY KEY); INSERT INTO t VALUES (7)");
      String url =
          "postgresql://base@127.0.0.1:"
              + server.pgPort().orElseThrow()
              + "/varve?sslcert="
              + certificate
              + "&sslkey="
              + key;
      Ran sync =
          Ran.varve(
              "-d",
              device,
              "sync",
              "--once",
              "--to",
              url,
              "--tls-ca",
              certificate,
              "--as",
              "r1",
              "--table",
              "t");
      assertEquals(0, sync.code(), sync::toString);
      assertEquals("[[7]]", session.execute("SELECT i FROM t").toList().toString());
    }
  }
}
