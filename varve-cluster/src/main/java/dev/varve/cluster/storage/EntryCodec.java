package dev.varve.cluster.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.varve.kv.Change;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.UsageException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Encodes the changes of one log entry. Keyspaces are named, since their ids differ between
/// replicas.
public final class EntryCodec {
  private static final int VERSION = 1;
  private static final int KEYSPACE = 1;
  private static final int PUT = 2;
  private static final int DELETE = 3;
  private static final int DELETE_RANGE = 4;
  private static final int CREATE = 5;
  private static final int DROP = 6;
  private static final int ADOPT = 7;
  private static final byte[] UNBOUNDED = {};
  private static final int BUFFER_BYTES = 512;

  private EntryCodec() {}

  public static ByteBuffer encode(List<Change> changes) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(BUFFER_BYTES);
    CodedOutputStream out = CodedOutputStream.newInstance(bytes, BUFFER_BYTES);
    try {
      write(out, VERSION);
      String keyspace = "";
      for (Change change : changes) {
        if (!change.keyspace().equals(keyspace)) {
          keyspace = change.keyspace();
          write(out, KEYSPACE, keyspace.getBytes(UTF_8));
        }
        writeChange(out, change);
      }
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return ByteBuffer.wrap(bytes.toByteArray());
  }

  private static void writeChange(CodedOutputStream out, Change change) throws IOException {
    switch (change) {
      case Change.Put put -> write(out, PUT, put.key(), put.value());
      case Change.Delete delete -> write(out, DELETE, delete.key());
      case Change.DeleteRange(String _, KeyRange range) ->
          write(
              out,
              DELETE_RANGE,
              Objects.requireNonNullElse(range.from(), UNBOUNDED),
              Objects.requireNonNullElse(range.to(), UNBOUNDED));
      case Change.CreateKeyspace create ->
          write(out, CREATE, create.options().toText().getBytes(UTF_8));
      case Change.DropKeyspace _ -> write(out, DROP);
      case Change.Load(String _, long run) -> write(out, ADOPT, Disk.bytes(run));
    }
  }

  private static void write(CodedOutputStream out, int code, byte[]... fields) throws IOException {
    out.writeRawByte(code);
    for (byte[] field : fields) {
      out.writeByteArrayNoTag(field);
    }
  }

  public static List<Change> decode(ByteBuffer entry) {
    CodedInputStream in = CodedInputStream.newInstance(entry.slice());
    List<Change> changes = new ArrayList<>();
    try {
      if (in.readRawByte() != VERSION) {
        throw newer();
      }
      String keyspace = "";
      while (!in.isAtEnd()) {
        switch (in.readRawByte()) {
          case KEYSPACE -> keyspace = in.readString();
          case PUT -> changes.add(new Change.Put(keyspace, in.readByteArray(), in.readByteArray()));
          case DELETE -> changes.add(new Change.Delete(keyspace, in.readByteArray()));
          case DELETE_RANGE ->
              changes.add(
                  new Change.DeleteRange(keyspace, range(in.readByteArray(), in.readByteArray())));
          case CREATE ->
              changes.add(
                  new Change.CreateKeyspace(keyspace, KeyspaceOptions.parse(in.readString())));
          case DROP -> changes.add(new Change.DropKeyspace(keyspace));
          case ADOPT -> changes.add(new Change.Load(keyspace, Disk.number(in.readByteArray(), 0)));
          default -> throw newer();
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return changes;
  }

  private static KeyRange range(byte[] from, byte[] to) {
    KeyRange tail = from.length == 0 ? KeyRange.all() : KeyRange.atLeast(from);
    return to.length == 0 ? tail : tail.intersect(KeyRange.lessThan(to));
  }

  private static UsageException newer() {
    return new UsageException("a newer version of Varve wrote a log entry; upgrade this node");
  }
}
