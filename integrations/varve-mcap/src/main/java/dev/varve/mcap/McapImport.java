package dev.varve.mcap;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.kv.FormatException;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.UsageException;
import dev.varve.mcap.file.Db3Reader;
import dev.varve.mcap.file.McapRecord;
import dev.varve.mcap.file.RecordKind;
import dev.varve.mcap.file.RecordSource;
import dev.varve.mcap.message.Decoder;
import dev.varve.mcap.message.StandardTypes;
import dev.varve.mcap.table.Sql;
import dev.varve.sql.ingest.Channel;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.ToolSession;
import dev.varve.sql.type.SqlType;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Imports a recording into one table per topic: an MCAP file, a ROS 1 bag or a ROS 2 bag.
///
/// Rows commit in batches. A message is identified by the file's hash and its place in the file, so
/// repeating an import adds only the missing rows.
public final class McapImport {

  private static final int PROBLEMS_MAX = 20;
  private static final McapRecord NO_SCHEMA =
      new McapRecord(RecordKind.SCHEMA, List.of(0L, "", "", new byte[0]));

  /// The outcome for one topic.
  ///
  /// @param added the messages that were not in the table yet
  /// @param undecoded the messages with fields that are only in the `raw` column
  /// @param reason why the first of those was not decoded, or an empty string
  public record Topic(
      String name, String table, long messages, long added, long undecoded, String reason) {}

  /// The outcome for one file or directory.
  ///
  /// @param cutOff whether the recorder did not finish the file
  /// @param problems the first 20 corrupt or oversized parts
  public record Report(List<Topic> topics, boolean cutOff, List<String> problems) {
    /// Returns the number of messages read.
    public long messages() {
      return topics.stream().mapToLong(Topic::messages).sum();
    }

    /// Returns the number of rows added.
    public long added() {
      return topics.stream().mapToLong(Topic::added).sum();
    }
  }

  private final Sql sql;
  private final Catalog catalog;
  private final Consumer<String> problems;
  private final Map<Long, McapRecord> schemas = new HashMap<>();
  private final Map<Long, ImportedRows.Source> channels = new HashMap<>();
  private final ImportedRows rows;
  private final StandardTypes standardTypes = new StandardTypes();
  private long ordinal;
  private boolean missedChannel;

  private McapImport(Sql sql, Catalog catalog, boolean compact, Consumer<String> problems) {
    rows = new ImportedRows(sql, catalog, compact);
    this.sql = sql;
    this.catalog = catalog;
    this.problems = problems;
  }

  /// Imports a file, which may be compressed with Zstandard, or the recordings in a directory. Run
  /// one import at a time on a database.
  ///
  /// @throws java.util.concurrent.CancellationException if the listener returns false
  public static Report run(Database database, Path file, ProgressListener listener)
      throws IOException {
    try (Session session = ToolSession.open(database)) {
      return Files.isDirectory(file)
          ? directory(session, file, listener)
          : runIn(session, file, String.valueOf(file.getFileName()), listener);
    }
  }

  private static Report directory(Session session, Path directory, ProgressListener listener)
      throws IOException {
    BagDirectory bag = BagDirectory.of(directory);
    if (bag.files().isEmpty()) {
      throw new UsageException(directory + " has no .mcap, .db3 or .bag file");
    }
    Map<String, Topic> topics = new TreeMap<>();
    List<String> problems = new ArrayList<>(bag.problems());
    boolean cutOff = false;
    for (Path file : bag.files()) {
      String name = String.valueOf(file.getFileName());
      try {
        Report part = runIn(session, file, name, listener);
        part.topics().forEach(topic -> topics.merge(topic.name(), topic, McapImport::sum));
        part.problems().forEach(problem -> problems.add(name + ": " + problem));
        cutOff |= part.cutOff();
      } catch (FormatException _) {
        problems.add("skipped " + name + ": it is empty or not a recording");
      }
    }
    return new Report(
        List.copyOf(topics.values()), cutOff, problems.stream().limit(PROBLEMS_MAX).toList());
  }

  private static Topic sum(Topic a, Topic b) {
    return new Topic(
        a.name(),
        a.table(),
        a.messages() + b.messages(),
        a.added() + b.added(),
        a.undecoded() + b.undecoded(),
        a.reason().isEmpty() ? b.reason() : a.reason());
  }

  /// Imports one file in a session in auto-commit mode.
  ///
  /// @param name the file's name in messages and in `mcap_files`
  public static Report runIn(Session session, Path file, String name, ProgressListener listener)
      throws IOException {
    return runIn(session, file, name, false, listener);
  }

  /// Likewise imports one file.
  ///
  /// @param compact whether decoded messages are stored only as columns, without a copy in `raw`
  public static Report runIn(
      Session session, Path file, String name, boolean compact, ProgressListener listener)
      throws IOException {
    try (Unpacked content = Unpacked.of(file, listener)) {
      RecordingFormat format = RecordingFormat.of(content.path());
      if (format == null) {
        throw new FormatException(file, name + " is not an MCAP file or a ROS bag");
      }
      return runIn(session, content.path(), format, name, compact, listener);
    }
  }

  private static Report runIn(
      Session session,
      Path file,
      RecordingFormat format,
      String name,
      boolean compact,
      ProgressListener listener)
      throws IOException {
    List<String> found = new ArrayList<>();
    Consumer<String> problems =
        problem -> {
          if (found.size() < PROBLEMS_MAX && !found.contains(problem)) {
            found.add(problem);
          }
        };
    try (RecordSource reader = format.open(file, name, problems)) {
      Path log = format == RecordingFormat.DB3 ? Db3Reader.log(file) : null;
      byte[] hash = sha256(file, log, new Ticker(listener, "hashing", "bytes", Files.size(file)));
      session.autoCommit(false);
      Sql sql = new Sql(session);
      McapImport job = new McapImport(sql, new Catalog(sql, name, hash), compact, problems);
      session.commit();
      session.autoCommit(true);
      job.read(reader, new Ticker(listener, "importing", "bytes", Files.size(file)));
      if (job.missedChannel) {
        // The definitions of a corrupt chunk are repeated in the summary, which is known now.
        job.rows.repeated = true;
        job.rows.targets.values().forEach(target -> target.messages = target.undecoded = 0);
        try (RecordSource again = format.open(file, name, problems)) {
          job.read(again, new Ticker(listener, "recovering", "bytes", Files.size(file)));
        }
      }
      List<Topic> topics = job.finish();
      return new Report(topics, reader.isCutOff(), List.copyOf(found));
    } finally {
      if (!session.isClosed()) {
        session.rollback();
        session.autoCommit(true);
      }
    }
  }

  private static byte[] sha256(Path file, @Nullable Path log, Ticker ticker) throws IOException {
    try (InputStream first = Files.newInputStream(file);
        InputStream in =
            log == null ? first : new SequenceInputStream(first, Files.newInputStream(log))) {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      byte[] buffer = new byte[1 << 16];
      long done = 0;
      for (int count; (count = in.read(buffer)) >= 0; done += count) {
        digest.update(buffer, 0, count);
        ticker.tick(done);
      }
      return digest.digest();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  private void read(RecordSource reader, Ticker ticker) throws IOException {
    ordinal = 0;
    missedChannel = false;
    for (McapRecord record; (record = reader.next()) != null; ) {
      accept(record);
      ordinal++;
      ticker.tick(reader.position());
    }
    rows.commit();
  }

  private List<Topic> finish() {
    if (missedChannel) {
      problems.accept("skipped messages whose channel is not defined in the file");
    }
    sql.session()
        .atomically(() -> {
          rows.targets.forEach((topic, target) -> {
            if (target.rowTable == null) {
              catalog.columns(topic, sql.session().schema().table(target.table));
            }
          });
          catalog.finish();
        });
    List<Topic> topics = new ArrayList<>();
    rows.targets.forEach((name, t) ->
        topics.add(new Topic(name, t.table, t.messages, t.added, t.undecoded, t.reason)));
    return List.copyOf(topics);
  }

  private void accept(McapRecord record) {
    if (record.values().stream()
        .anyMatch(v -> v instanceof byte[] bytes && bytes.length > SqlType.VALUE_BYTES_MAX)) {
      problems.accept("skipped record " + ordinal + ": its data exceeds the limit of 64 MiB");
      return;
    }
    switch (record.kind()) {
      case HEADER -> catalog.header(record);
      case SCHEMA -> schemas.putIfAbsent(record.number("id"), record);
      case CHANNEL -> channels.computeIfAbsent(record.number("id"), _ -> channel(record));
      case MESSAGE -> message(record);
      case METADATA -> catalog.metadata(ordinal, record);
      case ATTACHMENT -> catalog.attachment(ordinal, record);
      default -> {}
    }
  }

  private ImportedRows.Source channel(McapRecord record) {
    McapRecord schema = schemas.getOrDefault(record.number("schema_id"), NO_SCHEMA);
    boolean isCdr = record.text("message_encoding").equals("cdr");
    McapRecord usable = isCdr ? withDefinition(schema) : schema;
    Decoder decoder =
        Decoder.of(
            record.text("message_encoding"),
            usable.text("name"),
            usable.text("encoding"),
            usable.bytes("data"));
    McapRecord kept = schema.bytes("data").length == 0 ? usable : schema;
    Channel channel =
        new Channel(
            record.text("topic"),
            record.text("message_encoding"),
            kept.text("name"),
            kept.text("encoding"),
            new String(kept.bytes("data"), ISO_8859_1),
            Channel.strings(Catalog.metadataOf(record)));
    return rows.open(catalog.channel(record, kept), channel, decoder);
  }

  /// Supplies the definition of a ROS 2 type if the recording has none that can be read.
  private McapRecord withDefinition(McapRecord schema) {
    // The definition of a type without fields is empty.
    if (schema.text("encoding").equals("ros2msg")) {
      return schema;
    }
    byte[] known = standardTypes.schema(schema.text("name"));
    return known == null
        ? schema
        : new McapRecord(
            RecordKind.SCHEMA, List.of(schema.get("id"), schema.get("name"), "ros2msg", known));
  }

  private void message(McapRecord recorded) {
    ImportedRows.Source channel = channels.get(recorded.number("channel_id"));
    if (channel == null) {
      missedChannel = true;
    } else {
      rows.add(channel, ordinal, recorded);
    }
  }
}
