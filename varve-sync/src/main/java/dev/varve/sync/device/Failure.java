package dev.varve.sync.device;

import dev.varve.sql.type.SqlException;
import java.security.cert.CertificateException;
import java.sql.SQLException;
import java.util.Objects;
import java.util.stream.Stream;

/// An error's effect on the next attempt.
///
/// @param ofLink whether it concerns all tables, so that the device connects anew
/// @param lasting whether trying again will not help until someone changes something
/// @param tooLarge whether a smaller batch may succeed
public record Failure(String message, boolean ofLink, boolean lasting, boolean tooLarge) {
  public static Failure ofBase(SQLException error) {
    String code = Objects.requireNonNullElse(error.getSQLState(), "08000");
    String message = String.valueOf(error.getMessage()).lines().findFirst().orElse("");
    message = message.replaceFirst("^(ERROR|FATAL): ", "");
    if (isUntrusted(error)) {
      return new Failure(
          "the base's certificate is not trusted for its name (" + message + ")",
          true,
          true,
          false);
    }
    if (code.equals("08004") && message.contains("password")) {
      return new Failure("it asks for a password, and none was given", true, true, false);
    }
    if (code.equals("42883")) {
      message += "; the base must be Varve with varve-sync";
    }
    boolean rejected = startsWith(code, "28", "3D") || message.contains("does not support SSL");
    boolean ofLink =
        !code.equals("08P01") && startsWith(code, "08", "57", "25006", "40003", "53300");
    boolean tooLarge = startsWith(code, "53200", "54000");
    // Devices that create the same objects at once see each other's as duplicates.
    boolean passing =
        ofLink
            || tooLarge
            || startsWith(code, "40", "55", "53", "58", "42P06", "42P07", "42701", "42703");
    return new Failure(message, ofLink || rejected, rejected || !passing, tooLarge);
  }

  public static Failure ofDevice(RuntimeException error) {
    if (error instanceof SqlException e && e.code().equals("55P03")) {
      return new Failure("an open transaction has updated or deleted rows", false, false, false);
    }
    return error instanceof SqlException e
        ? new Failure(
            e.reason(), false, !startsWith(e.code(), "40", "53"), e.code().equals("53200"))
        : new Failure(error.toString(), false, true, false);
  }

  private static boolean isUntrusted(SQLException error) {
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateException) {
        return true;
      }
    }
    return String.valueOf(error.getMessage()).contains("hostnameverifier");
  }

  private static boolean startsWith(String code, String... prefixes) {
    return Stream.of(prefixes).anyMatch(code::startsWith);
  }
}
