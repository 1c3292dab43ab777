package dev.varve.sql.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringReader;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.sql.BatchUpdateException;
import java.sql.Blob;
import java.sql.CallableStatement;
import java.sql.Clob;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.Date;
import java.sql.ParameterMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TimeZone;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import javax.sql.rowset.serial.SerialBlob;
import javax.sql.rowset.serial.SerialClob;

/// The notation of arguments and results in JDBC scripts. It shows each value's class.
final class ScriptValues {
  /// The result of a `void` method.
  static final Object OK = new Object();

  /// The interfaces that scripts can call, each before its supertypes.
  private static final List<Class<?>> INTERFACES =
      List.of(
          java.sql.Array.class,
          Connection.class,
          CallableStatement.class,
          PreparedStatement.class,
          Statement.class,
          ResultSet.class,
          ResultSetMetaData.class,
          ParameterMetaData.class,
          DatabaseMetaData.class,
          Savepoint.class);

  private ScriptValues() {}

  static Optional<Class<?>> jdbcInterface(Object value) {
    return INTERFACES.stream().filter(type -> type.isInstance(value)).findFirst();
  }

  /// Creates the value that is written `name("text")`.
  static Object create(String name, String text) throws SQLException, IOException {
    return switch (name) {
      case "Byte" -> Byte.valueOf(text);
      case "Short" -> Short.valueOf(text);
      case "Float" -> Float.valueOf(text);
      case "Double" -> Double.valueOf(text);
      case "BigDecimal" -> new BigDecimal(text);
      case "BigInteger" -> new BigInteger(text);
      case "Date" -> Date.valueOf(text);
      case "Time" -> Time.valueOf(text);
      case "Timestamp" -> Timestamp.valueOf(text);
      case "LocalDate" -> LocalDate.parse(text);
      case "LocalTime" -> LocalTime.parse(text);
      case "LocalDateTime" -> LocalDateTime.parse(text);
      case "OffsetDateTime" -> OffsetDateTime.parse(text);
      case "Instant" -> Instant.parse(text);
      case "Duration" -> Duration.parse(text);
      case "Calendar" -> Calendar.getInstance(TimeZone.getTimeZone(text));
      case "UUID" -> UUID.fromString(text);
      case "URL" -> URI.create(text).toURL();
      case "Bytes" -> HexFormat.of().parseHex(text);
      case "InputStream" -> new ByteArrayInputStream(HexFormat.of().parseHex(text));
      case "Blob" -> new SerialBlob(HexFormat.of().parseHex(text));
      case "Reader" -> new StringReader(text);
      case "Clob" -> new SerialClob(text.toCharArray());
      case "Executor" -> (Executor) Runnable::run;
      case "Map" -> Map.of();
      case "Properties" -> {
        Properties properties = new Properties();
        properties.load(new ByteArrayInputStream(text.getBytes(UTF_8)));
        yield properties;
      }
      default -> throw new IllegalArgumentException("unknown kind of value: " + name);
    };
  }

  static String show(Object value) throws SQLException, IOException {
    if (value == OK) {
      return "ok";
    }
    Optional<Class<?>> jdbc = jdbcInterface(value);
    if (jdbc.isPresent()) {
      // pgJDBC returns a PreparedStatement for some plain statements.
      return value instanceof Statement ? "Statement" : jdbc.get().getSimpleName();
    }
    return switch (value) {
      case null -> "null";
      case Boolean _, Integer _ -> value.toString();
      case Long number -> number + "L";
      case String text -> quote(text);
      case byte[] bytes -> named("Bytes", HexFormat.of().formatHex(bytes));
      case InputStream in -> named("InputStream", HexFormat.of().formatHex(in.readAllBytes()));
      case Blob blob ->
          named("Blob", HexFormat.of().formatHex(blob.getBytes(1, (int) blob.length())));
      case Reader reader -> named("Reader", reader.readAllAsString());
      case Clob clob -> named("Clob", clob.getCharacterStream().readAllAsString());
      case Map<?, ?> map -> named("Map", map.toString());
      case List<?> list -> {
        List<String> items = new ArrayList<>();
        for (Object item : list) {
          items.add(show(item));
        }
        yield items.toString();
      }
      case Object array when array.getClass().isArray() ->
          show(
              IntStream.range(0, Array.getLength(array))
                  .mapToObj(i -> Array.get(array, i))
                  .toList());
      default -> named(value.getClass().getSimpleName(), value.toString());
    };
  }

  /// Shows the SQLSTATE. Messages are not compared.
  static String showFailure(Throwable failure) throws SQLException, IOException {
    return switch (failure) {
      case BatchUpdateException batch ->
          "error " + batch.getSQLState() + " counts " + show(batch.getUpdateCounts());
      case SQLException e -> "error " + e.getSQLState();
      default -> "throws " + failure.getClass().getSimpleName();
    };
  }

  private static String named(String name, String text) {
    return name + "(" + quote(text) + ")";
  }

  private static String quote(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
  }
}
