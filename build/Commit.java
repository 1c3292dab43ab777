import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Writes the commit of a checkout to a file, followed by `-modified` if a tracked file differs
/// from it. The commit is `unknown` without a repository or without Git.
///
/// Usage: `java build/Commit.java CHECKOUT FILE`.
public final class Commit {
  private static final String UNKNOWN = "unknown";

  private Commit() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    String commit = describe(Path.of(arguments[0]));
    Path file = Path.of(arguments[1]);
    // A newer file would make Maven build the jar again.
    if (Files.notExists(file) || !Files.readString(file).equals(commit)) {
      Files.writeString(file, commit);
    }
  }

  private static String describe(Path checkout) throws InterruptedException {
    // Unpacked sources may be inside another project's repository.
    if (Files.notExists(checkout.resolve(".git"))) {
      return UNKNOWN;
    }
    try {
      Process git =
          new ProcessBuilder(
                  "git", "describe", "--always", "--exclude=*", "--abbrev=8", "--dirty=-modified")
              .directory(checkout.toFile())
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      String commit = new String(git.getInputStream().readAllBytes(), UTF_8).strip();
      return git.waitFor() == 0 ? commit : UNKNOWN;
    } catch (IOException _) {
      return UNKNOWN;
    }
  }
}
