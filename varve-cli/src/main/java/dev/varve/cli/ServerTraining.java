package dev.varve.cli;

import dev.varve.cli.console.TemporaryDirectory;
import java.io.IOException;
import java.sql.SQLException;
import org.jspecify.annotations.NullMarked;

/// Serves a temporary store to clients of every protocol while the JVM records its ahead-of-time
/// cache. The cache then holds the server's classes and the profiles of their methods, so that they
/// are compiled at once.
@NullMarked
final class ServerTraining {
  private static final int PASSES = 3;

  private ServerTraining() {}

  static void main() throws IOException, SQLException {
    train(PASSES, 16_000);
    Main.main(new String[] {"version"});
  }

  /// Sends about `requests` of each frequent Redis command in each pass, and half as many SQL
  /// statements in all. Throws if any request fails.
  static void train(int passes, int requests) throws IOException, SQLException {
    try (TemporaryDirectory store = TemporaryDirectory.make("varve-training");
        TrainingServer server = new TrainingServer(store.path(), "--pg-port=0")) {
      RedisTraining redis = new RedisTraining(server.port("port"), server.password);
      SqlTraining sql = new SqlTraining(server);
      DeviceTraining.runOnce(server);
      sql.createTables();
      FeatureTraining.createTables(server);
      for (int pass = 0; pass < passes; pass++) {
        redis.runPass(requests);
        sql.runPass(requests / 2);
        sql.copy(Math.ceilDiv(requests, 160));
        sql.analyze(Math.ceilDiv(requests, 1600));
        FeatureTraining.runPass(server, Math.ceilDiv(requests, 2400));
        server.fetch("/metrics");
      }
    }
  }
}
