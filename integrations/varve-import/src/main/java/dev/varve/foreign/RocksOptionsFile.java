package dev.varve.foreign;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.UsageException;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ConfigOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.Env;
import org.rocksdb.Options;
import org.rocksdb.OptionsUtil;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.StringAppendOperator;

/// Loads the newest OPTIONS file of a RocksDB database. RocksDB's own parser drops the TtlDB
/// wrappers and misreads blank, empty and punctuation delimiters of `StringAppend`, so those
/// settings are read here.
final class RocksOptionsFile {

  private static final String MERGE = "merge_operator=";
  private static final Pattern TTL_MERGE =
      Pattern.compile("(?s)\\{id=TtlMergeOperator;user_operator=(.*);}");
  private static final Pattern STRING_APPEND =
      Pattern.compile("(?s)(?:\\{id=)?StringAppend(?:TEST)?Operator(?:;delimiter=(.*);})?");
  private static final Pattern ESCAPE = Pattern.compile("\\\\(.)");

  private static final Pattern TYPES =
      Pattern.compile("(?s)(?:ttl=(\\d{1,9})(?:,|\\z))?(?:append=(.*))?");
  private static final Pattern TTL_SECONDS = Pattern.compile("[{;]ttl=(-?\\d{1,10})[;}]");

  private final Path database;

  /// The delimiters by column family index, with one character per byte.
  private final Map<Integer, String> delimiters = new HashMap<>();

  private @Nullable String unrecordedDelimiter;
  private boolean ttl;

  /// The recorded times to live by column family index, in seconds.
  private final Map<Integer, Long> lifetimes = new HashMap<>();

  private final @Nullable Long givenLifetime;

  RocksOptionsFile(Path database, @Nullable String types) {
    Matcher given = TYPES.matcher(types == null ? "" : types);
    if (!given.matches()) {
      throw new UsageException(
          "for RocksDB, --types accepts only append=DELIMITER, ttl=SECONDS, or"
              + " ttl=SECONDS,append=DELIMITER");
    }
    this.database = database;
    givenLifetime = given.group(1) == null ? null : Long.valueOf(given.group(1));

    unrecordedDelimiter =
        given.group(2) == null ? null : new String(given.group(2).getBytes(UTF_8), ISO_8859_1);
  }

  /// Returns the time to live of a TtlDB's column family in seconds, or 0 or less for no limit.
  long lifetime(int family) {
    Long seconds = givenLifetime != null ? givenLifetime : lifetimes.get(family);
    if (seconds == null) {
      throw new UsageException(
          database
              + " is a TtlDB that does not record its time to live, so expired entries cannot be"
              + " recognized; give it with --types ttl=SECONDS, or ttl=0 to import all entries");
    }
    return seconds;
  }

  /// Returns whether the loaded options are those of a TtlDB.
  boolean hasTtl() {
    return ttl;
  }

  /// Fills in the database's options and column families.
  void load(DBOptions options, List<ColumnFamilyDescriptor> families)
      throws IOException, RocksDBException {
    if (StoreFiles.has(database, "OPTIONS-*")) {
      loadFile(options, families);
    }
    if (givenLifetime != null && !ttl) {
      throw new UsageException("--types ttl needs a database that was last opened as a TtlDB");
    }
    // The file can be older than a column family, and a read-only database opens without some.
    try (Options none = new Options()) {
      for (byte[] name : RocksDB.listColumnFamilies(none, database.toString())) {
        if (families.stream().noneMatch(known -> Arrays.equals(known.getName(), name))) {
          families.add(new ColumnFamilyDescriptor(name));
        }
      }
    }
    if (families.isEmpty()) {
      throw new IOException("no RocksDB database in " + database);
    }
    for (Map.Entry<Integer, String> each : delimiters.entrySet()) {
      try (StringAppendOperator operator = operator(each.getValue())) {
        families.get(each.getKey()).getOptions().setMergeOperator(operator);
      }
    }
  }

  private void loadFile(DBOptions options, List<ColumnFamilyDescriptor> families)
      throws IOException, RocksDBException {
    Path file =
        database.resolve(
            OptionsUtil.getLatestOptionsFileName(database.toString(), Env.getDefault()));
    Path rest = Files.createTempFile("varve-rocksdb-", ".ini");
    try (ConfigOptions reading = new ConfigOptions().setIgnoreUnknownOptions(true)) {
      Files.write(rest, extract(Files.readAllLines(file, ISO_8859_1)), ISO_8859_1);
      OptionsUtil.loadOptionsFromFile(reading, rest.toString(), options, families);
    } finally {
      Files.delete(rest);
    }
  }

  /// Takes out the settings that are handled here and returns the other lines.
  private List<String> extract(List<String> lines) {
    List<String> rest = new ArrayList<>();
    int family = -1;
    for (String raw : lines) {
      String line = raw.strip();
      if (line.startsWith("[CFOptions ")) {
        family++;
      } else if (unrecordedDelimiter == null
          && line.matches("rocksdb_version=([7-9]|\\d\\d+)\\..*")) {
        // These versions record every delimiter but the empty one.
        unrecordedDelimiter = "";
      }
      if (line.startsWith("compaction_filter")) {
        ttl |= line.matches(".*=(TtlCompactionFilter|Delete By TTL).*");
        Matcher seconds = TTL_SECONDS.matcher(line);
        if (seconds.find()) {
          lifetimes.put(family, Long.valueOf(seconds.group(1)));
        }
      } else {
        rest.add(
            line.startsWith(MERGE)
                ? MERGE + extractOperator(family, line.substring(MERGE.length()))
                : line);
      }
    }
    return rest;
  }

  private String extractOperator(int family, String recorded) {
    Matcher wrapped = TTL_MERGE.matcher(recorded);
    String operator = wrapped.matches() ? wrapped.group(1) : recorded;
    Matcher append = STRING_APPEND.matcher(operator);
    if (!append.matches()) {
      return operator;
    }
    String delimiter = append.group(1) == null ? unrecordedDelimiter : unescape(append.group(1));
    if (delimiter == null) {
      throw new UsageException(
          "the RocksDB version that wrote "
              + database
              + " did not record its StringAppend delimiter; give it with --types"
              + " append=DELIMITER");
    }
    delimiters.put(family, delimiter);
    return "nullptr";
  }

  private static String unescape(String text) {
    return ESCAPE
        .matcher(text)
        .replaceAll(match ->
            Matcher.quoteReplacement(match.group(1).replace('n', '\n').replace('r', '\r')));
  }

  /// JNI passes a char as one byte, and a string as modified UTF-8.
  private static StringAppendOperator operator(String bytes) throws IOException {
    if (bytes.length() == 1) {
      return new StringAppendOperator(bytes.charAt(0));
    }
    if (bytes.contains("\0")) {
      throw new IOException(
          "a multi-byte StringAppend delimiter that contains NUL is not supported");
    }
    byte[] prefixed =
        ByteBuffer.allocate(Short.BYTES + bytes.length())
            .putShort((short) bytes.length())
            .put(bytes.getBytes(ISO_8859_1))
            .array();
    return new StringAppendOperator(
        new DataInputStream(new ByteArrayInputStream(prefixed)).readUTF());
  }
}
