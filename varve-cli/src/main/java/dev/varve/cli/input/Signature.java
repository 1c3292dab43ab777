package dev.varve.cli.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.kv.UsageException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// File formats by their first bytes, and what to do with a file that a command does not read.
public enum Signature {
  ZIP("PK(\\x03\\x04|\\x05\\x06|\\x07\\x08)", "a zip archive or an xlsx workbook", Signature.LOAD),
  PARQUET("PAR[1E][\\x00-\\x1f]", "a Parquet file", Signature.LOAD),
  SQLITE("SQLite format 3\\x00", "a SQLite database", Signature.IMPORT),
  SQLITE_DUMP(Signature.SQL_START + "PRAGMA foreign_keys=OFF;", "a SQLite dump", Signature.IMPORT),
  /// As Python and database browsers write it. Other SQL scripts may start like this too.
  SQLITE_SCRIPT(
      Signature.SQL_START + "BEGIN TRANSACTION;\\s*+(CREATE|DROP) TABLE",
      "a SQL script",
      Signature.IMPORT),
  MCAP("\\x89MCAP", "an MCAP recording", Signature.IMPORT),
  VARVE("VARVE\\r\\n\\x1a", "a file of Varve", Signature.IMPORT),
  RDB("(REDIS\\d{4}|VALKEY\\d{3})", "a Redis snapshot", Signature.IMPORT),
  OLE(
      "\\xd0\\xcf\\x11\\xe0\\xa1\\xb1\\x1a\\xe1",
      "an Excel 97-2003 workbook, an encrypted workbook or another old Office file",
      "save it as xlsx without a password, or as CSV"),
  BZIP2("BZh[1-9](1AY&SY|\\x17rE)", "compressed with bzip2", Signature.UNPACK),
  XZ("\\xfd7zXZ\\x00", "compressed with xz", Signature.UNPACK),
  LZ4("\\x04\"M\\x18", "compressed with LZ4", Signature.UNPACK),
  COMPRESS("\\x1f\\x9d", "compressed with compress", Signature.UNPACK),
  SEVEN_ZIP("7z\\xbc\\xaf\\x27\\x1c", "a 7z archive", Signature.UNPACK),
  RAR("Rar!\\x1a\\x07", "a RAR archive", Signature.UNPACK),
  TAR(".{257}ustar[\\x00 ]", "a tar archive", Signature.UNPACK),
  ARROW(
      "ARROW1\\x00|FEA1\\x00|\\xff{4}..\\x00\\x00\\x10",
      "an Arrow or Feather file", Signature.CONVERT),
  ORC("ORC[\\x00-\\x1f]", "an ORC file", Signature.CONVERT),
  AVRO("Obj\\x01", "an Avro file", Signature.CONVERT),
  DUCKDB(".{8}DUCK.\\x00", "a DuckDB database", Signature.CONVERT),
  ACCESS(".{4}Standard (Jet|ACE) DB", "an Access database", Signature.CONVERT),
  HDF5("\\x89HDF\\r\\n", "an HDF5 file", Signature.CONVERT),
  NETCDF("CDF[\\x01\\x02\\x05]", "a NetCDF file", Signature.CONVERT),
  NUMPY("\\x93NUMPY", "a NumPy array", Signature.CONVERT),
  SPSS("\\$FL[23]@", "an SPSS file", Signature.CONVERT),
  SHAPEFILE("\\x00\\x00\\x27\\x0a", "a shapefile", "convert it to GeoJSON"),
  ROS_BAG("#ROSBAG V", "a ROS 1 bag", Signature.IMPORT),
  PG_ARCHIVE(
      "PGDMP\\x01", "a pg_dump archive", "restore it with pg_restore through serve --pg-port"),
  PG_DUMP("--\\r?\\n-- PostgreSQL database", "a PostgreSQL dump", "run it with varve sql -f FILE"),
  MYSQL_DUMP("(/\\*M?![^\\n]*+\\n)?-- (MySQL|MariaDB) dump", "a MySQL dump", Signature.CONVERT),
  PDF("%PDF-", "a PDF document", Signature.CONVERT),
  PNG("\\x89PNG", "a PNG image", Signature.CONVERT),
  JPEG("\\xff\\xd8\\xff", "a JPEG image", Signature.CONVERT),
  HTML("(?i)(\\xef\\xbb\\xbf)?\\s*+<(!doctype html|html)", "an HTML page", Signature.CONVERT),
  XML("(\\xef\\xbb\\xbf)?\\s*+<\\?xml", "an XML document", Signature.CONVERT);

  private static final String SQL_START = "(\\xef\\xbb\\xbf)?(\\s|--[^\\n]*+|/\\*.*?\\*/)*+";
  private static final String LOAD = "load it with varve load FILE --table NAME";
  private static final String IMPORT = "read it with varve import FILE";
  private static final String UNPACK = "unpack it first; Varve unpacks gzip, Zstandard and zip";
  private static final String CONVERT = "convert its data to CSV, JSON or Parquet";
  private static final int HEAD_BYTES = 512;

  private final Pattern start;
  private final String description;
  private final String remedy;

  Signature(String start, String description, String remedy) {
    this.start = Pattern.compile(start, Pattern.DOTALL);
    this.description = description;
    this.remedy = remedy;
  }

  /// Returns the format of a stream without consuming it, or null if it is unknown.
  public static @Nullable Signature of(BufferedInputStream in) throws IOException {
    String head = new String(Inputs.peek(in, HEAD_BYTES), ISO_8859_1);
    return Stream.of(values())
        .filter(each -> each.start.matcher(head).lookingAt())
        .findFirst()
        .orElse(null);
  }

  /// Returns whether the stream starts with control characters that text does not have.
  public static boolean isBinary(BufferedInputStream in) throws IOException {
    for (byte next : Inputs.peek(in, HEAD_BYTES)) {
      if (next >= 0 && next < '\t') {
        return true;
      }
    }
    return false;
  }

  /// Returns the error for a command that does not read this format.
  public UsageException unsupported(String file) {
    return new UsageException(file + " is " + description + "; " + remedy);
  }
}
