package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.EncryptionKey;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.KeyProviderFactory;
import dev.varve.kv.UsageException;
import java.io.IOException;

/// Adds `--key-provider command:PROGRAM`. The program prints the key as 64 hexadecimal digits, so
/// it can fetch it from a password manager or a vault.
public final class CommandKeys implements KeyProviderFactory {
  @Override
  public String name() {
    return "command";
  }

  @Override
  public KeyProvider create(String program) {
    try {
      Process process =
          new ProcessBuilder(program).redirectError(ProcessBuilder.Redirect.INHERIT).start();
      String printed = new String(process.getInputStream().readAllBytes(), UTF_8);
      if (process.onExit().join().exitValue() != 0) {
        throw new UsageException("the key program " + program + " failed");
      }
      return EncryptionKey.fromHex(printed.strip());
    } catch (IOException e) {
      throw new UsageException("cannot run the key program: " + e.getMessage(), e);
    }
  }
}
