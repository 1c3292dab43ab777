package dev.varve.cli.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Locations;
import dev.varve.parquet.ParquetExport;
import dev.varve.s3.MockS3;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Counts the requests of `read_parquet` in object storage.
@Tag("slow")
final class RemoteParquetTest {
  private static byte[] export(Database database, String query) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    ParquetExport.query(database, bytes, query);
    return bytes.toByteArray();
  }

  @Test
  void a_small_file_takes_two_requests_and_one_more_if_it_is_named() throws IOException {
    try (MockS3 service = new MockS3();
        Database database = Database.inMemory();
        Session session = database.session()) {
      for (int i = 0; i < 100; i++) {
        service.put("small/" + i, export(database, "SELECT %d a, 'x' b, 1 c".formatted(i)));
      }
      service.put(
          "large",
          export(database, "SELECT i a, md5(i::text) b, 1 c FROM generate_series(1, 50000) i"));
      database.restrictFiles(
          Locations.parse(
              "s3://test/",
              Map.of(
                  "s3-endpoint", "http://127.0.0.1:" + service.port(),
                  "s3-region", "us-east-1",
                  "s3-access-key-id", "test",
                  "s3-secret-access-key", "test")));
      String named =
          IntStream.range(0, 100)
              .mapToObj(i -> "'small/" + i + "'")
              .collect(Collectors.joining(",", "[", "]"));
      Map.of("'small/*'", 205, named, 300, "'large'", 6)
          .forEach((files, most) -> {
            service.requests.clear();
            assertEquals(
                files.contains("large") ? "[[1250075000]]" : "[[5050]]",
                session
                    .execute("SELECT sum(a + c) FROM read_parquet(" + files + ")")
                    .toList()
                    .toString());
            assertTrue(service.requests.size() <= most, service.requests.size() + " for " + files);
          });
      assertEquals(
          "[[50000]]",
          session
              .execute("SELECT count(DISTINCT b) FROM read_parquet('large') WHERE a + c > 0")
              .toList()
              .toString());
    }
  }
}
