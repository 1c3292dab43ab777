package dev.varve.checks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;

import com.sun.source.util.JavacTask;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/// Runs Error Prone on some source files, and NullAway on those that are not tests.
///
/// It reads the rest of each module from the classes that Maven has built, and writes nothing. One
/// JVM serves all modules, because Error Prone takes longer to start than to check a few files.
public final class Lint {
  private static final Pattern SOURCE = Pattern.compile("(.+)/src/(main|test)/java/.+\\.java");
  private static final String ERROR_PRONE =
      "-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -Xep:MissingSummary:OFF"
          + " -Xep:InvalidBlockTag:OFF -Xep:ReferenceEquality:OFF -Xep:ArrayRecordComponent:OFF"
          + " -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:CheckOptionalEmptiness=true";

  private Lint() {}

  /// The main or the test sources of a module.
  private record SourceSet(Path module, boolean isTest) {
    static Optional<SourceSet> of(String file) {
      Matcher source = SOURCE.matcher(file);
      return source.matches()
          ? Optional.of(new SourceSet(Path.of(source.group(1)), source.group(2).equals("test")))
          : Optional.empty();
    }

    String classPath() throws IOException {
      Path target = module.resolve("target");
      return String.join(
          File.pathSeparator,
          target.resolve("classes").toString(),
          target.resolve("test-classes").toString(),
          Files.readString(target.resolve("test.classpath")));
    }
  }

  /// Takes a file that lists the source files, and exits with 1 after printing any finding.
  public static void main(String[] arguments) throws IOException {
    String findings = findings(Files.readAllLines(Path.of(arguments[0])));
    System.err.print(findings);
    System.exit(findings.isEmpty() ? 0 : 1);
  }

  static String findings(List<String> files) {
    return List.copyOf(
            files.stream()
                .filter(file -> !file.endsWith("/module-info.java"))
                .collect(groupingBy(SourceSet::of))
                .entrySet())
        .parallelStream()
        .map(group -> check(group.getKey(), group.getValue()))
        .collect(joining());
  }

  /// Files in no source set are the build's own programs, which run from source with only the JDK.
  private static String check(Optional<SourceSet> set, List<String> files) {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    DiagnosticCollector<JavaFileObject> findings = new DiagnosticCollector<>();
    String checks =
        set.map(each -> each.isTest() ? " -Xep:NullAway:OFF" : " -Xep:NullAway:ERROR")
            .orElse(" -Xep:DefaultPackage:OFF");
    try (StandardJavaFileManager manager = compiler.getStandardFileManager(findings, null, UTF_8)) {
      List<String> options =
          List.of(
              "-classpath",
              set.isPresent() ? set.get().classPath() : "build",
              "-processorpath",
              System.getProperty("java.class.path"),
              "-proc:none",
              "-parameters",
              "-XDcompilePolicy=simple",
              "--should-stop=ifError=FLOW",
              "-XDaddTypeAnnotationsToSymbol=true",
              ERROR_PRONE + checks);
      var sources = manager.getJavaFileObjectsFromStrings(files);
      ((JavacTask) compiler.getTask(null, manager, findings, options, null, sources)).analyze();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return findings.getDiagnostics().stream()
        .filter(finding -> finding.getKind() != Diagnostic.Kind.NOTE)
        .map(finding -> finding + "\n")
        .collect(joining());
  }
}
