package dev.varve.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sync.device.BatchSize;
import dev.varve.sync.device.Failure;
import dev.varve.sync.protocol.Messages;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.sql.SQLException;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// How errors and delays change a device's next attempt.
final class RetryTest {
  private static final long SECOND = 1_000_000_000;

  private static String traits(Failure failure) {
    return ((failure.ofLink() ? " link" : "")
            + (failure.lasting() ? " lasting" : "")
            + (failure.tooLarge() ? " large" : ""))
        .strip();
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
               , broken pipe,                     link
          08006, I/O error,                       link
          08004, connection rejected,             link
          08004, no password was provided,        link lasting
          08004, the server does not support SSL, link lasting
          08006, rejected by hostnameverifier,    link lasting
          08P01, invalid message,                 lasting
          28P01, wrong password,                  link lasting
          3D000, no such database,                link lasting
          25006, read-only,                       link
          40003, unknown outcome,                 link
          53300, too many connections,            link
          57P01, shutting down,                   link
          53200, out of memory,                   large
          54000, too large,                       large
          53100, disk full,                       ''
          40001, conflict,                        ''
          42P07, duplicate table,                 ''
          42501, no password column privilege,    lasting
          """)
  void errors_of_the_base_are_classified(String code, String message, String expected) {
    assertEquals(expected, traits(Failure.ofBase(new SQLException(message, code))));
  }

  @Test
  void messages_name_the_remedy() {
    assertEquals(
        "full", Failure.ofBase(new SQLException("ERROR: full\n  Hint: x", "53100")).message());
    assertTrue(
        Failure.ofBase(new SQLException("unknown", "42883")).message().endsWith("varve-sync"));
    Failure untrusted =
        Failure.ofBase(
            new SQLException("TLS", "08006", new IOException(new CertificateException())));
    assertTrue(untrusted.lasting() && untrusted.message().contains("not trusted"));
  }

  @Test
  void errors_of_the_device_are_classified() {
    Map.of(
            SqlState.LOCK_NOT_AVAILABLE,
            "",
            SqlState.SERIALIZATION_FAILURE,
            "",
            SqlState.OUT_OF_MEMORY,
            "large",
            SqlState.UNDEFINED_TABLE,
            "lasting")
        .forEach((state, expected) ->
            assertEquals(expected, traits(Failure.ofDevice(new SqlException(state, "x")))));
    assertEquals("lasting", traits(Failure.ofDevice(new IllegalStateException())));
  }

  @Test
  void batches_grow_while_they_are_full_and_quick_and_shrink_when_slow() {
    BatchSize size = new BatchSize(8000);
    size.took(SECOND, false);
    size.took(2 * SECOND, true);
    size.took(4 * SECOND, true);
    assertEquals(8000, size.bytes());
    size.took(SECOND, true);
    assertEquals(16_000, size.bytes());
    size.took(5 * SECOND, false);
    assertEquals(8000, size.bytes());
    IntStream.range(0, 20).forEach(_ -> size.took(0, true));
    assertEquals(Messages.BATCH_BYTES_MAX, size.bytes());
  }

  @Test
  void a_batch_that_is_too_large_lowers_the_limit_until_none_is_smaller() {
    BatchSize size = new BatchSize(0);
    for (int kibibytes = 64; kibibytes > 0; kibibytes /= 2) {
      assertTrue(size.shrink());
      size.took(0, true);
      assertEquals(1024L * kibibytes, size.bytes());
    }
    assertFalse(size.shrink());
  }
}
