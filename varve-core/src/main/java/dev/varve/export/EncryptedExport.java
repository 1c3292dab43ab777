package dev.varve.export;

import dev.varve.base.Bytes;
import dev.varve.base.RandomSource;
import dev.varve.crypto.FileCipher;
import dev.varve.crypto.StoreCipher;
import dev.varve.format.Envelope;
import dev.varve.format.FileKind;
import dev.varve.format.StoreId;
import dev.varve.format.WrappedKey;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.EncryptionKey;
import dev.varve.kv.KeyProvider;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Encrypts an export in chunks, under a data key of its own that is stored at its start. The
/// export inside detects truncation.
///
/// @threads stateless; each stream one at a time
public final class EncryptedExport {
  private static final int CHUNK_BYTES = 64 << 10;

  private EncryptedExport() {}

  /// Writes the header and returns the stream for the export. Flushing it writes the last chunk.
  ///
  /// @param plain the envelope of the export inside
  /// @throws IOException if an I/O error occurs
  public static Output encrypting(
      OutputStream target, Envelope plain, EncryptionKey master, RandomSource random)
      throws IOException {
    StoreId store = plain.store().with(StoreCipher.generate(random));
    target.write(WrappedKey.encode(plain.withStore(store), master));
    return new Output(target, cipher(store, plain.number()));
  }

  /// Returns the plain export in `source`, which may be encrypted or not.
  ///
  /// @throws dev.varve.kv.EncryptionKeyException if it is encrypted and `keys` lacks its key
  /// @throws IOException if an I/O error occurs
  public static InputStream decrypting(InputStream source, Path name, @Nullable KeyProvider keys)
      throws IOException {
    PushbackInputStream in = new PushbackInputStream(source, WrappedKey.SIZE);
    byte[] head = in.readNBytes(WrappedKey.SIZE);
    if (!isEncrypted(name, head)) {
      in.unread(head);
      return in;
    }
    try {
      WrappedKey key = WrappedKey.decode(name, head, FileKind.EXPORT);
      StoreId store = key.unlock(keys, "the export " + name, RandomSource.secure());
      return new Input(source, name, cipher(store, key.envelope().number()));
    } catch (CorruptionException e) {
      throw CorruptionException.ofExport(name, e.offset(), e.expected(), e.found());
    }
  }

  private static boolean isEncrypted(Path name, byte[] head) {
    return head.length >= Envelope.SIZE
        && Envelope.isSound(head)
        && Envelope.read(name, head).store().cipher().isOn();
  }

  private static FileCipher cipher(StoreId store, long sequence) {
    return Objects.requireNonNull(store.cipherFor(FileKind.EXPORT, 0, sequence));
  }

  /// The stream that encrypts.
  public static final class Output extends OutputStream {
    private final OutputStream target;
    private final FileCipher cipher;
    private final byte[] chunk = new byte[Integer.BYTES + CHUNK_BYTES + FileCipher.OVERHEAD];
    private int length;
    private long position = WrappedKey.SIZE;

    private Output(OutputStream target, FileCipher cipher) {
      this.target = target;
      this.cipher = cipher;
    }

    /// Returns how many bytes were written to the target.
    public long position() {
      return position;
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
      for (int done = 0; done < count; ) {
        int part = Math.min(count - done, CHUNK_BYTES - length);
        System.arraycopy(bytes, offset + done, chunk, Integer.BYTES + length, part);
        length += part;
        done += part;
        if (length == CHUNK_BYTES) {
          writeChunk();
        }
      }
    }

    private void writeChunk() throws IOException {
      Bytes.putInt(chunk, 0, length);
      cipher.encrypt(position, 0, chunk, Integer.BYTES, length, chunk, Integer.BYTES);
      int size = Integer.BYTES + length + FileCipher.OVERHEAD;
      target.write(chunk, 0, size);
      position += size;
      length = 0;
    }

    @Override
    public void flush() throws IOException {
      if (length > 0) {
        writeChunk();
      }
      target.flush();
    }
  }

  private static final class Input extends InputStream {
    private final InputStream source;
    private final Path name;
    private final FileCipher cipher;
    private final byte[] unit = new byte[CHUNK_BYTES + FileCipher.OVERHEAD];
    private final byte[] plain = new byte[CHUNK_BYTES];
    private int from;
    private int to;
    private long position = WrappedKey.SIZE;

    Input(InputStream source, Path name, FileCipher cipher) {
      this.source = source;
      this.name = name;
      this.cipher = cipher;
    }

    @Override
    public int read() throws IOException {
      return from < to || readChunk() ? plain[from++] & 0xFF : -1;
    }

    @Override
    public int read(byte[] bytes, int offset, int count) throws IOException {
      if (count > 0 && from == to && !readChunk()) {
        return -1;
      }
      int part = Math.min(count, to - from);
      System.arraycopy(plain, from, bytes, offset, part);
      from += part;
      return part;
    }

    private boolean readChunk() throws IOException {
      int found = source.readNBytes(unit, 0, Integer.BYTES);
      if (found == 0) {
        return false;
      }
      int length = found == Integer.BYTES ? Bytes.getInt(unit, 0) : 0;
      int size = length + FileCipher.OVERHEAD;
      if (length < 1
          || length > CHUNK_BYTES
          || source.readNBytes(unit, 0, size) < size
          || !cipher.decrypt(position, 0, unit, 0, size, plain, 0)) {
        throw CorruptionException.ofExport(
            name, position, "an encrypted chunk", "one that is cut off or fails authentication");
      }
      position += Integer.BYTES + size;
      from = 0;
      to = length;
      return true;
    }

    @Override
    public void close() throws IOException {
      source.close();
    }
  }
}
