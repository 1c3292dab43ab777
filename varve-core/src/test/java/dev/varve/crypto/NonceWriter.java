package dev.varve.crypto;

import dev.varve.Varve;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Durability;
import dev.varve.kv.EncryptionKey;
import dev.varve.kv.EngineKind;
import dev.varve.kv.SpillFile;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.Key;
import java.security.Provider;
import java.security.SecureRandom;
import java.security.Security;
import java.security.spec.AlgorithmParameterSpec;
import java.util.List;
import javax.crypto.Cipher;
import javax.crypto.CipherSpi;
import javax.crypto.spec.GCMParameterSpec;

/// The process that [NonceTest] kills. Every run does the same writes. A security provider below
/// the store records each key and nonce before the JDK encrypts with them.
public final class NonceWriter {
  static final EncryptionKey KEY = EncryptionKey.of(new byte[EncryptionKey.BYTES]);
  static final int RECORD_BYTES = 32 + 12;

  private static OutputStream record;

  private NonceWriter() {}

  /// @param arguments the store's directory, and the file to record in
  public static void main(String[] arguments) throws IOException {
    record = new FileOutputStream(arguments[1]);
    Provider spy = new Provider("spy", "1", "records keys and nonces") {};
    spy.put("Cipher.AES/GCM/NoPadding", Spy.class.getName());
    Security.insertProviderAt(spy, 1);
    StoreOptions options = StoreOptions.defaults().withSegment(ByteSize.ofKibibytes(16));
    Store store = Varve.builder(Path.of(arguments[0])).key(KEY).options(options).open();
    for (int round = 0; ; round++) {
      for (EngineKind engine : List.of(EngineKind.HASH, EngineKind.BTREE, EngineKind.LSM)) {
        for (int i = 0; i < 100; i++) {
          store
              .keyspace(engine.name(), Secrets.options(engine))
              .put(new byte[] {(byte) i}, new byte[i == 0 ? 5000 : 100], Durability.NONE);
        }
      }
      store.flush();
      store.rotateKey();
      store.exportTo(OutputStream.nullOutputStream());
      try (SpillFile spill = store.createSpillFile()) {
        spill.output().write(new byte[40_000]);
      }
      if (round == 2) {
        System.out.println("ready");
      }
    }
  }

  /// Passes the calls that the store makes to the JDK's cipher.
  public static final class Spy extends CipherSpi {
    private final Cipher real;

    public Spy() throws GeneralSecurityException {
      real = Cipher.getInstance("AES/GCM/NoPadding", "SunJCE");
    }

    @Override
    protected void engineInit(int mode, Key key, AlgorithmParameterSpec spec, SecureRandom random)
        throws InvalidKeyException {
      try {
        if (mode == Cipher.ENCRYPT_MODE) {
          byte[] nonce = ((GCMParameterSpec) spec).getIV();
          byte[] pair = ByteBuffer.allocate(RECORD_BYTES).put(key.getEncoded()).put(nonce).array();
          synchronized (Spy.class) {
            record.write(pair);
          }
        }
        real.init(mode, key, spec);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      } catch (GeneralSecurityException e) {
        throw new InvalidKeyException(e);
      }
    }

    @Override
    protected void engineInit(int mode, Key key, SecureRandom random) {
      throw new UnsupportedOperationException();
    }

    @Override
    protected void engineInit(int mode, Key key, AlgorithmParameters given, SecureRandom random) {
      throw new UnsupportedOperationException();
    }

    @Override
    protected void engineUpdateAAD(byte[] source, int from, int length) {
      real.updateAAD(source, from, length);
    }

    @Override
    protected int engineDoFinal(byte[] source, int from, int length, byte[] target, int at) {
      try {
        return real.doFinal(source, from, length, target, at);
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    protected byte[] engineDoFinal(byte[] source, int from, int length) {
      throw new UnsupportedOperationException();
    }

    @Override
    protected byte[] engineUpdate(byte[] source, int from, int length) {
      throw new UnsupportedOperationException();
    }

    @Override
    protected int engineUpdate(byte[] source, int from, int length, byte[] target, int at) {
      throw new UnsupportedOperationException();
    }

    @Override
    protected void engineSetMode(String mode) {}

    @Override
    protected void engineSetPadding(String padding) {}

    @Override
    protected int engineGetBlockSize() {
      return real.getBlockSize();
    }

    @Override
    protected int engineGetOutputSize(int length) {
      return real.getOutputSize(length);
    }

    @Override
    protected byte[] engineGetIV() {
      return real.getIV();
    }

    @Override
    protected AlgorithmParameters engineGetParameters() {
      return real.getParameters();
    }
  }
}
