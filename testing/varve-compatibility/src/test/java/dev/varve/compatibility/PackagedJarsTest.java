package dev.varve.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.module.ModuleFinder;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests what `build/FinishJar.java` adds to the jars. It is skipped if the build made no jars.
final class PackagedJarsTest {
  private static final String DRIVER = "dev.varve.sql.jdbc.VarveDriver";
  private static final String SEARCH = "dev.varve.search.extension.SearchExtension";
  private static final String JTS = "org.locationtech.jts";
  private static final int JAVA_11 = 55;
  private static final String PROGRAM =
      """
      package app;

      public class Main {
        public static void main(String[] arguments) throws Exception {
          try (var db = java.sql.DriverManager.getConnection("jdbc:varve:mem:")) {
            db.createStatement().execute(
                "CREATE TABLE t AS SELECT 'die Katzen' s; CREATE TEXT INDEX ON t (s)");
            var rows = db.createStatement().executeQuery(
                "SELECT concat('[7]'::json ->> 0, min(typname), ST_IsValid(ST_Buffer(ST_Point(0, 0), 1))::text,"
                    + " (SELECT to_tsvector('german', s) FROM t WHERE MATCH(s) AGAINST('die')))"
                    + " FROM pg_type WHERE oid = 23");
            rows.next();
            System.out.print(rows.getString(1));
          }
        }
      }
      """;

  private static final String PLUGIN =
      """
      package app;

      import dev.varve.sql.catalog.*;
      import dev.varve.sql.function.*;
      import dev.varve.sql.session.*;
      import dev.varve.sql.type.SqlType;
      import java.util.List;

      public abstract class Kind implements dev.varve.sql.storage.IndexKind, FunctionPlugin {
        public void validate(Table table, Index index) {}

        String use(Database database, Session session) {
          database.register(this);
          database.functions().register(
              "f", ScalarFunction.of(SqlType.TEXT, List.of(SqlType.TEXT), a -> a.text(0)));
          return session.execute("SELECT f('a')").columns().getFirst().name()
              + session.takeNotifications(java.time.Duration.ZERO).getFirst().payload();
        }
      }
      """;

  @TempDir Path directory;

  private static Path jarOf(String className) throws Exception {
    Class<?> type = Class.forName(className, false, PackagedJarsTest.class.getClassLoader());
    Path jar = Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    assumeTrue(Files.isRegularFile(jar), "the jars are built by mvn package");
    return jar;
  }

  private static void tool(String name, Object... arguments) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    String[] words = Stream.of(arguments).map(Object::toString).toArray(String[]::new);
    assertEquals(
        0, ToolProvider.findFirst(name).orElseThrow().run(out, out, words), text::toString);
  }

  private void expectResult(Path home, String... options) throws Exception {
    Path output = directory.resolve("output");
    ProcessBuilder builder = new ProcessBuilder(home.resolve("bin/java").toString());
    builder.command().addAll(List.of(options));
    builder.command().addAll(List.of("-m", "app/app.Main"));
    Process process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    try {
      assertTrue(process.waitFor(5, TimeUnit.MINUTES));
      assertTrue(Files.readString(output).endsWith("7int4true'katz':2"), Files.readString(output));
    } finally {
      process.destroyForcibly();
    }
  }

  @Test
  @Tag("slow")
  void driver_runs_on_the_module_path_and_in_a_linked_image() throws Exception {
    Path lib = Files.createDirectory(directory.resolve("lib"));
    for (String name :
        List.of(
            DRIVER,
            "dev.varve.Varve",
            "dev.varve.zstd.ZstdCodec",
            "com.github.luben.zstd.Zstd",
            SEARCH,
            "org.apache.lucene.util.Version",
            "org.tartarus.snowball.Among",
            "tools.jackson.core.JsonParser")) {
      Files.copy(jarOf(name), lib.resolve(jarOf(name).getFileName()));
    }
    Path jts = Files.copy(jarOf(JTS + ".geom.Geometry"), lib.resolve("jts.jar"));
    tool(
        "javac",
        "-d",
        lib.resolve("app"),
        Files.writeString(
            directory.resolve("module-info.java"), "module app { requires java.sql; }"),
        Files.writeString(directory.resolve("Main.java"), PROGRAM));
    expectResult(Path.of(System.getProperty("java.home")), "-p", lib.toString());

    Path descriptor = directory.resolve(JTS);
    tool("jdeps", "--generate-module-info", directory, jts);
    tool(
        "javac",
        "--patch-module",
        JTS + "=" + jts,
        "-d",
        descriptor,
        descriptor.resolve("module-info.java"));
    tool("jar", "--update", "--file", jts, "-C", descriptor, "module-info.class");
    Path image = directory.resolve("image");
    tool(
        "jlink",
        "-p",
        lib,
        "--add-modules",
        "app,dev.varve.search,dev.varve.zstd",
        "--output",
        image);
    expectResult(image);
  }

  private static Set<String> exported(String className) throws Exception {
    return ModuleFinder.of(jarOf(className)).findAll().stream()
        .flatMap(module -> module.descriptor().exports().stream())
        .filter(each -> !each.isQualified())
        .map(each -> each.source().replaceFirst("dev.varve(.sql)?.?", ""))
        .collect(Collectors.toSet());
  }

  @Test
  void applications_see_only_the_packages_of_the_manual() throws Exception {
    assertEquals(Set.of("", "fs", "kv"), exported("dev.varve.Varve"));
    assertEquals(
        Set.of("catalog", "function", "jdbc", "plan", "session", "storage", "txn", "type"),
        exported(DRIVER));
  }

  @Test
  @Tag("slow")
  void a_module_compiles_against_the_documented_plugins() throws Exception {
    List<String> modules = new ArrayList<>();
    for (String name :
        List.of(
            DRIVER, "dev.varve.Varve", JTS + ".geom.Geometry", "tools.jackson.core.JsonParser")) {
      modules.add(jarOf(name).toString());
    }
    tool(
        "javac",
        "-p",
        String.join(File.pathSeparator, modules),
        "-d",
        directory.resolve("app"),
        Files.writeString(
            directory.resolve("module-info.java"), "module app { requires dev.varve.sql; }"),
        Files.writeString(directory.resolve("Kind.java"), PLUGIN));
  }

  @Test
  void linked_classes_pass_the_verifier_and_may_call_their_lambdas() throws Exception {
    for (String name : List.of(DRIVER, SEARCH, "dev.varve.Varve")) {
      int lambdas = 0;
      try (ZipFile jar = new ZipFile(jarOf(name).toFile())) {
        for (ZipEntry entry : Collections.list(jar.entries())) {
          if (entry.getName().startsWith("dev/") && entry.getName().endsWith(".class")) {
            ClassModel model = ClassFile.of().parse(jar.getInputStream(entry).readAllBytes());
            String binary = model.thisClass().asInternalName().replace('/', '.');
            Class<?> type = Class.forName(binary, false, getClass().getClassLoader());
            // This makes the JVM verify the class.
            var _ = type.getDeclaredConstructors();
            if (binary.contains("$$Lambda")) {
              resolveCalls(model, MethodHandles.privateLookupIn(type, MethodHandles.lookup()));
              lambdas++;
            }
          }
        }
      }
      assertTrue(lambdas > 0, name);
    }
  }

  private static void resolveCalls(ClassModel model, MethodHandles.Lookup caller)
      throws ReflectiveOperationException {
    for (MethodModel method : model.methods()) {
      for (CodeElement step : method.code().orElseThrow()) {
        if (step instanceof TypeCheckInstruction cast) {
          var _ = cast.type().asSymbol().resolveConstantDesc(caller);
        } else if (step instanceof InvokeInstruction call
            && call.opcode() != Opcode.INVOKESPECIAL) {
          Class<?> owner = call.owner().asSymbol().resolveConstantDesc(caller);
          MethodType type = call.typeSymbol().resolveConstantDesc(caller);
          if (owner.getName().startsWith("dev.")) {
            var _ =
                call.opcode() == Opcode.INVOKESTATIC
                    ? caller.findStatic(owner, call.name().stringValue(), type)
                    : caller.findVirtual(owner, call.name().stringValue(), type);
          }
        }
      }
    }
  }

  @Test
  void classes_that_report_an_old_jdk_load_on_it() throws Exception {
    for (String name : List.of(DRIVER, "dev.varve.spring.JavaVersionCheck")) {
      try (ZipFile jar = new ZipFile(jarOf(name).toFile())) {
        byte[] bytes =
            jar.getInputStream(jar.getEntry(name.replace('.', '/') + ".class")).readAllBytes();
        assertEquals(JAVA_11, ByteBuffer.wrap(bytes).getShort(6), name);
      }
    }
  }
}
