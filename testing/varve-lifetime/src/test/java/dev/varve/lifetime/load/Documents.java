package dev.varve.lifetime.load;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.lifetime.site.Sql;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.Map;
import java.util.Random;

/// Most of the data: rows that do not compress, each with the digest of its body.
public final class Documents {
  /// One row in this many is long.
  private static final int LONG_EVERY = 100;

  private static final int ROW_BYTES = 1000;
  private static final int LONG_BYTES = 50_000;

  final Count count = new Count("documents", 0);
  private final int batchRows;

  Documents(int batchRows) {
    this.batchRows = batchRows;
  }

  int batchBytes() {
    return batchRows * ROW_BYTES + batchRows / LONG_EVERY * (LONG_BYTES - ROW_BYTES);
  }

  public long rows() {
    return count.acknowledged() * batchRows;
  }

  public long bytes() {
    return count.acknowledged() * batchBytes();
  }

  private static int ownerOf(long id) {
    return (int) (id * 2_654_435_761L % 1_000_003);
  }

  private static byte[] body(long id, Random random) {
    byte[] body = new byte[id % LONG_EVERY == 0 ? LONG_BYTES : ROW_BYTES];
    random.nextBytes(body);
    return body;
  }

  private static String digest(byte[] body) throws NoSuchAlgorithmException {
    return HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(body));
  }

  void load(Client client) throws Exception {
    count.transact(
        client.sql,
        n -> {
          StringBuilder rows = new StringBuilder();
          for (long id = (n - 1) * batchRows; id < n * batchRows; id++) {
            byte[] body = body(id, client.random);
            rows.append(
                id
                    + "\t"
                    + ownerOf(id)
                    + "\t"
                    + digest(body)
                    + "\t\\\\x"
                    + HexFormat.of().formatHex(body)
                    + "\n");
          }
          client.sql.copy("documents (id, owner, digest, body)", rows.toString());
        });
  }

  void edit(Client client) throws Exception {
    if (rows() > 0) {
      long id = client.random.nextLong(rows());
      byte[] body = body(id, client.random);
      client.sql.expect(
          1,
          "UPDATE documents SET body = ?, digest = ?::uuid WHERE id = ?",
          body,
          digest(body),
          id);
    }
  }

  void read(Client client) throws SQLException {
    if (rows() > 0) {
      long id = client.random.nextLong(rows());
      assertTrue(
          client
              .sql
              .run(
                  "SELECT id FROM documents WHERE owner = ? AND md5(body)::uuid = digest",
                  ownerOf(id))
              .contains(String.valueOf(id)),
          "document " + id + " is missing or corrupt");
    }
  }

  void audit(Sql snapshot, Map<String, Long> floors) throws SQLException {
    snapshot.expect(
        count.read(snapshot, floors) * batchRows,
        "SELECT count(*) FROM documents WHERE md5(body)::uuid = digest");
  }
}
