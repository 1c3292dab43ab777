package dev.varve.crypto;

import dev.varve.base.Bytes;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import org.jspecify.annotations.Nullable;

/// Encrypts and decrypts the units of one file. A unit is ciphertext, tag, salt and counter.
///
/// Each instance encrypts under its own key, derived from a new random salt, and counts its nonces
/// in memory. It never continues a key that it finds on disk. So neither a crash, a restore nor a
/// retried write can repeat a pair of key and nonce.
///
/// @threads [#encrypt] one at a time; [#decrypt] safe
public final class FileCipher {
  static final int SALT_BYTES = 16;

  private static final int TAG_BYTES = 16;

  /// How many bytes a unit is longer than its plaintext.
  public static final int OVERHEAD = TAG_BYTES + SALT_BYTES + Integer.BYTES;

  private static final int NONCE_BYTES = 12;
  private static final int BINDING_BYTES = 32;

  /** A key is replaced after this many bytes. A unit counts as at least 32, so no counter wraps. */
  private static final long KEY_USE_BYTES_MAX = 1L << 35;

  /** A heap file has one key for each process that wrote a slot that is still in use. */
  private static final int READ_KEYS_MAX = 64;

  private static final int IDLE_CIPHERS = 16;

  private final StoreCipher store;
  private final long kindAndScope;
  private final long number;
  private final long useBytesMax;

  private @Nullable Writer writer;

  /** The most recently derived key first. A lost update only costs another derivation. */
  private volatile ReadKey[] readKeys = {};

  FileCipher(StoreCipher store, int kind, int scope, long number) {
    this(store, kind, scope, number, KEY_USE_BYTES_MAX);
  }

  FileCipher(StoreCipher store, int kind, int scope, long number, long useBytesMax) {
    this.store = store;
    this.kindAndScope = Integer.toUnsignedLong(kind) | (long) scope << Integer.SIZE;
    this.number = number;
    this.useBytesMax = useBytesMax;
  }

  private final class Writer {
    private final byte[] salt = store.newSalt();
    private final SecretKey key = store.fileKey(salt);
    private final Cipher cipher = newCipher();
    private final byte[] nonce = new byte[NONCE_BYTES];
    private final byte[] binding = new byte[BINDING_BYTES];
    private int counter;
    private long usedBytes;
  }

  /** A JDK cipher keeps its key schedule, so idle ones are kept per key. */
  private record ReadKey(
      long saltHigh, long saltLow, SecretKey key, AtomicReferenceArray<@Nullable Cipher> idle) {}

  /// Writes the unit of `length` bytes of `source` to `target`, where it takes [#OVERHEAD] more.
  /// Both may start at the same place of the same array.
  ///
  /// @param offset where the unit is in its file
  /// @param detail what else the reader must know about it, such as its type or generation
  public void encrypt(
      long offset, long detail, byte[] source, int from, int length, byte[] target, int at) {
    Writer own = writer;
    if (own == null || own.usedBytes >= useBytesMax) {
      own = new Writer();
      writer = own;
    }
    int counter = own.counter++;
    own.usedBytes += (long) length + BINDING_BYTES;
    try {
      own.cipher.init(Cipher.ENCRYPT_MODE, own.key, nonce(own.nonce, counter));
      own.cipher.updateAAD(binding(own.binding, offset, detail));
      int _ = own.cipher.doFinal(source, from, length, target, at);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("AES-GCM encryption failed", e);
    }
    int saltAt = at + length + TAG_BYTES;
    System.arraycopy(own.salt, 0, target, saltAt, SALT_BYTES);
    Bytes.putInt(target, saltAt + SALT_BYTES, counter);
  }

  /// Decrypts a unit of `unitBytes` to `target`, which may be the same place. Returns false if it
  /// is not what [#encrypt] wrote for this file, `offset` and `detail`.
  public boolean decrypt(
      long offset, long detail, byte[] source, int from, int unitBytes, byte[] target, int at) {
    if (unitBytes < OVERHEAD) {
      return false;
    }
    int saltAt = from + unitBytes - SALT_BYTES - Integer.BYTES;
    ReadKey key = readKey(source, saltAt);
    int slot = (int) Thread.currentThread().threadId() & IDLE_CIPHERS - 1;
    Cipher idle = key.idle.getAndSet(slot, null);
    Cipher cipher = idle == null ? newCipher() : idle;
    try {
      cipher.init(
          Cipher.DECRYPT_MODE,
          key.key,
          nonce(new byte[NONCE_BYTES], Bytes.getInt(source, saltAt + SALT_BYTES)));
      cipher.updateAAD(binding(new byte[BINDING_BYTES], offset, detail));
      int _ = cipher.doFinal(source, from, saltAt - from, target, at);
      key.idle.setRelease(slot, cipher);
      return true;
    } catch (AEADBadTagException e) {
      return false;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("AES-GCM decryption failed", e);
    }
  }

  /// Returns the plaintext of a unit in a new array, or null where the other `decrypt` fails.
  public byte @Nullable [] decrypt(long offset, long detail, byte[] source, int from, int bytes) {
    byte[] plain = new byte[Math.max(0, bytes - OVERHEAD)];
    return decrypt(offset, detail, source, from, bytes, plain, 0) ? plain : null;
  }

  private ReadKey readKey(byte[] source, int saltAt) {
    long high = Bytes.getLong(source, saltAt);
    long low = Bytes.getLong(source, saltAt + Long.BYTES);
    ReadKey[] known = readKeys;
    for (ReadKey key : known) {
      if (key.saltHigh == high && key.saltLow == low) {
        return key;
      }
    }
    SecretKey derived = store.fileKey(Arrays.copyOfRange(source, saltAt, saltAt + SALT_BYTES));
    ReadKey[] more = new ReadKey[Math.min(known.length + 1, READ_KEYS_MAX)];
    more[0] = new ReadKey(high, low, derived, new AtomicReferenceArray<>(IDLE_CIPHERS));
    System.arraycopy(known, 0, more, 1, more.length - 1);
    readKeys = more;
    return more[0];
  }

  private static GCMParameterSpec nonce(byte[] nonce, int counter) {
    Bytes.putInt(nonce, 0, counter);
    return new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce);
  }

  private byte[] binding(byte[] bytes, long offset, long detail) {
    Bytes.putLong(bytes, 0, kindAndScope);
    Bytes.putLong(bytes, 8, number);
    Bytes.putLong(bytes, 16, offset);
    Bytes.putLong(bytes, 24, detail);
    return bytes;
  }

  private static Cipher newCipher() {
    try {
      return Cipher.getInstance("AES/GCM/NoPadding");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK has no AES-GCM", e);
    }
  }
}
