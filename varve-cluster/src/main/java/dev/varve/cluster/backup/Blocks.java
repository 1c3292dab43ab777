package dev.varve.cluster.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.CorruptionException;
import dev.varve.kv.EncryptionKey;
import dev.varve.kv.EncryptionKeyException;
import dev.varve.kv.KeyProvider;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.CRC32C;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// The byte stream of a run: a header, then blocks that are compressed, checksummed and, with a
/// key, encrypted.
final class Blocks {
  private static final byte[] MAGIC = "VARVERUN".getBytes(UTF_8);
  private static final int VERSION = 1;
  private static final int BLOCK_BYTES = 128 << 10;
  private static final int KEY_ID_BYTES = 8;
  private static final int SALT_BYTES = 32;
  private static final int TAG_BYTES = 16;
  private static final int NONCE_BYTES = 12;
  private static final byte STORED = 0;
  private static final byte DEFLATED = 1;

  /// After a block that does not compress, this many are stored without trying.
  private static final int UNTRIED_BLOCKS = 15;

  private Blocks() {}

  /// Encrypts or decrypts the blocks of one file in order. The file's key is derived from the
  /// master key and a random salt, so a block's number is a unique nonce.
  private static final class Seal {
    private final SecretKeySpec key;
    private final Cipher cipher;
    private long block;

    Seal(EncryptionKey master, byte[] salt) throws GeneralSecurityException {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(master.bytes(), "HmacSHA256"));
      mac.update(MAGIC);
      key = new SecretKeySpec(mac.doFinal(salt), "AES");
      cipher = Cipher.getInstance("AES/GCM/NoPadding");
    }

    byte[] next(int mode, byte[] bytes) throws GeneralSecurityException {
      byte[] nonce = ByteBuffer.allocate(NONCE_BYTES).putInt(0).putLong(block++).array();
      cipher.init(mode, key, new GCMParameterSpec(8 * TAG_BYTES, nonce));
      return cipher.doFinal(bytes);
    }
  }

  private static int checksum(byte[] bytes) {
    CRC32C sum = new CRC32C();
    sum.update(bytes, 0, bytes.length);
    return (int) sum.getValue();
  }

  /// Returns whether the first `bytes` of consecutive streams match their checksums. This needs no
  /// key.
  static boolean areValid(InputStream streams, long bytes) throws IOException {
    DataInputStream in = new DataInputStream(new BufferedInputStream(streams));
    long offset = 0;
    while (offset < bytes) {
      long head = in.readLong();
      int length = (int) (head >>> Integer.SIZE);
      if (head == ByteBuffer.wrap(MAGIC).getLong()) {
        if (in.readInt() != VERSION) {
          return false;
        }
        int sealBytes = in.readBoolean() ? KEY_ID_BYTES + SALT_BYTES : 0;
        in.skipNBytes(sealBytes);
        length = Integer.BYTES + 1 + sealBytes;
      } else if (length <= 0
          || length > 1 + BLOCK_BYTES + TAG_BYTES
          || checksum(in.readNBytes(length)) != (int) head) {
        return false;
      }
      offset += Long.BYTES + length;
    }
    return offset == bytes;
  }

  /// Writes blocks. [#flush] ends a block, and [#close] leaves the target open.
  static final class Output extends OutputStream {
    private final DataOutputStream target;
    private final @Nullable Seal seal;
    private final Deflater deflater = new Deflater(Deflater.BEST_SPEED, true);
    private final byte[] block = new byte[BLOCK_BYTES];
    private int used;
    private int untried;

    Output(OutputStream file, @Nullable EncryptionKey key) throws IOException {
      target = new DataOutputStream(file);
      target.write(MAGIC);
      target.writeInt(VERSION);
      target.writeBoolean(key != null);
      if (key == null) {
        seal = null;
        return;
      }
      byte[] salt = new byte[SALT_BYTES];
      new SecureRandom().nextBytes(salt);
      target.write(HexFormat.of().parseHex(key.id()));
      target.write(salt);
      try {
        seal = new Seal(key, salt);
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    public void write(int value) throws IOException {
      block[used++] = (byte) value;
      if (used == BLOCK_BYTES) {
        flush();
      }
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      for (int done = 0; done < length; ) {
        int piece = Math.min(length - done, BLOCK_BYTES - used);
        System.arraycopy(bytes, offset + done, block, used, piece);
        used += piece;
        done += piece;
        if (used == BLOCK_BYTES) {
          flush();
        }
      }
    }

    @Override
    public void flush() throws IOException {
      if (used == 0) {
        return;
      }
      byte[] payload;
      try {
        payload = seal == null ? pack() : seal.next(Cipher.ENCRYPT_MODE, pack());
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException(e);
      }
      used = 0;
      target.writeInt(payload.length);
      target.writeInt(checksum(payload));
      target.write(payload);
    }

    private byte[] pack() {
      byte[] packed = new byte[1 + used];
      if (untried-- <= 0) {
        deflater.reset();
        deflater.setInput(block, 0, used);
        deflater.finish();
        int length = deflater.deflate(packed, 1, used - used / 8);
        untried = deflater.finished() ? 0 : UNTRIED_BLOCKS;
        if (deflater.finished()) {
          packed[0] = DEFLATED;
          return Arrays.copyOf(packed, 1 + length);
        }
      }
      packed[0] = STORED;
      System.arraycopy(block, 0, packed, 1, used);
      return packed;
    }

    @Override
    public void close() {
      deflater.end();
    }
  }

  /// Reads blocks. It throws [EOFException] instead of reporting an end, since the records say
  /// where they end.
  static final class Input extends InputStream {
    private final Path file;
    private final DataInputStream source;
    private final @Nullable Seal seal;
    private ByteBuffer block = ByteBuffer.allocate(0);
    private long offset = MAGIC.length + Integer.BYTES + 1L;

    /// @throws EncryptionKeyException if `keys` is missing, wrong or not needed
    Input(Path file, InputStream bytes, @Nullable KeyProvider keys) throws IOException {
      this.file = file;
      source = new DataInputStream(bytes);
      if (!Arrays.equals(take(MAGIC.length), MAGIC) || source.readInt() != VERSION) {
        throw CorruptionException.ofBackup(
            file, 0, "a run of version " + VERSION, "another header");
      }
      seal = source.readBoolean() ? unlock(keys) : null;
      if (seal == null && keys != null) {
        throw new EncryptionKeyException(
            file, "a key was given, but " + file + " is not encrypted; restore without a key");
      }
    }

    private byte[] take(int length) throws IOException {
      byte[] bytes = new byte[length];
      source.readFully(bytes);
      return bytes;
    }

    private Seal unlock(@Nullable KeyProvider keys) throws IOException {
      String id = HexFormat.of().formatHex(take(KEY_ID_BYTES));
      EncryptionKey key = keys == null ? null : keys.findKey(id).orElse(null);
      if (key == null) {
        throw new EncryptionKeyException(
            file, file + " is encrypted with the key " + id + "; give that key with --key-file");
      }
      offset += KEY_ID_BYTES + SALT_BYTES;
      try {
        return new Seal(key, take(SALT_BYTES));
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException(e);
      }
    }

    /// Returns the size of the header and the blocks read so far.
    long length() {
      return offset;
    }

    CorruptionException corrupt(String expected, String found) {
      return CorruptionException.ofBackup(file, offset, expected, found);
    }

    private ByteBuffer filled() throws IOException {
      while (!block.hasRemaining()) {
        int length = source.readInt();
        int expected = source.readInt();
        if (length <= (seal == null ? 0 : TAG_BYTES) || length > 1 + BLOCK_BYTES + TAG_BYTES) {
          throw corrupt("the length of a block", Integer.toString(length));
        }
        byte[] payload = take(length);
        if (checksum(payload) != expected) {
          throw corrupt("a block with its checksum", "other bytes");
        }
        try {
          block = unpack(seal == null ? payload : seal.next(Cipher.DECRYPT_MODE, payload));
        } catch (GeneralSecurityException | DataFormatException e) {
          throw corrupt("a valid block", e.toString());
        }
        offset += 2L * Integer.BYTES + length;
      }
      return block;
    }

    private static ByteBuffer unpack(byte[] packed) throws DataFormatException {
      ByteBuffer data = ByteBuffer.wrap(packed, 1, packed.length - 1);
      if (packed[0] == STORED) {
        return data;
      }
      try (Inflater inflater = new Inflater(true)) {
        ByteBuffer plain = ByteBuffer.allocate(BLOCK_BYTES);
        inflater.setInput(data);
        inflater.inflate(plain);
        return plain.flip();
      }
    }

    @Override
    public int read() throws IOException {
      return filled().get() & 0xff;
    }

    @Override
    public int read(byte[] bytes, int start, int length) throws IOException {
      int piece = length == 0 ? 0 : Math.min(length, filled().remaining());
      block.get(bytes, start, piece);
      return piece;
    }
  }
}
