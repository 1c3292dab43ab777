package dev.varve.cluster.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.cluster.storage.Disk;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.VarveException;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads a run: its keyspaces in the order of their names, and their entries in key order.
///
/// @threads one at a time
final class RunReader implements AutoCloseable {
  static final int END = 0;
  static final int KEYSPACE = 1;
  static final int PUT = 2;
  static final int DELETE = 3;

  /// A keyspace's full name, and its options as text.
  record Section(String name, String options) {}

  /// The keyspaces that have been reached so far.
  final List<Section> sections = new ArrayList<>();

  /// Null after the last keyspace.
  @Nullable Section section;

  /// Null after the keyspace's last entry.
  byte @Nullable [] key;

  /// Null if the key is deleted.
  byte @Nullable [] value;

  private final Manifest.Run run;
  private final Path path;
  private final DigestInputStream file;
  private final Blocks.Input blocks;
  private final DataInputStream in;
  private @Nullable Section upcoming;

  /// Takes ownership of `source`, and moves to the first entry of the first keyspace.
  RunReader(Manifest.Run run, InputStream source, @Nullable KeyProvider keys) {
    this.run = run;
    path = Path.of(run.file());
    file = new DigestInputStream(new BufferedInputStream(source), Manifest.sha256());
    boolean opened = false;
    try {
      blocks = new Blocks.Input(path, file, keys);
      in = new DataInputStream(blocks);
      nextEntry();
      nextSection();
      opened = true;
    } catch (IOException e) {
      throw failure(e);
    } finally {
      if (!opened) {
        close();
      }
    }
  }

  private VarveException failure(IOException cause) {
    return cause instanceof EOFException
        ? CorruptionException.ofBackup(path, 0, run.bytes() + " bytes", "a shorter file")
        : new StoreIoException("cannot read " + path, cause);
  }

  void nextSection() {
    while (key != null) {
      nextEntry();
    }
    section = upcoming;
    if (section != null) {
      sections.add(section);
      nextEntry();
    }
  }

  /// Moves forward to a keyspace, and returns whether the run has it.
  boolean seek(String name) {
    while (section != null && section.name.compareTo(name) < 0) {
      nextSection();
    }
    return section != null && section.name.equals(name);
  }

  void nextEntry() {
    try {
      int code = in.read();
      key = code == PUT || code == DELETE ? field() : null;
      value = code == PUT ? field() : null;
      if (code == KEYSPACE) {
        upcoming = new Section(new String(field(), UTF_8), new String(field(), UTF_8));
      } else if (code == END) {
        upcoming = null;
        verify();
      } else if (key == null) {
        throw blocks.corrupt("a record", "the code " + code);
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private byte[] field() throws IOException {
    int length = in.readInt();
    if (length < 0) {
      throw blocks.corrupt("a length", Integer.toString(length));
    }
    return in.readNBytes(length);
  }

  private void verify() throws IOException {
    file.transferTo(OutputStream.nullOutputStream());
    String found = HexFormat.of().formatHex(file.getMessageDigest().digest());
    if (!found.equals(run.sha256())) {
      throw blocks.corrupt("the SHA-256 " + run.sha256(), found);
    }
  }

  @Override
  public void close() {
    Disk.access(path, file::close);
  }
}
