import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.attribute.ModuleAttribute;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ModuleDesc;
import java.lang.constant.PackageDesc;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import link.Linker;

/// Completes a jar that Maven has built, once. After a change to this program, run `mvn clean`.
///
/// Usage: `java FinishJar.java JAR TIMESTAMP STEP...`, where a step is one of:
///
/// - `--link`, which must be given first, runs the [Linker] after the other steps.
/// - `--module NAME REQUIRED,...` derives a descriptor from the jar. It lists the services that the
///   jar loads and provides. A required module that ends in `?` is optional.
/// - `--api PREFIX PACKAGE,...`, before `--module`, exports only these packages to applications,
///   and the others only to Varve's modules. Without it, every package is exported. The module is
///   open, so this restricts only what applications compile against.
/// - `--portable SOURCE CLASS_PATH` compiles a class again for Java 11, so that it can report that
///   the JDK is too old.
public final class FinishJar {
  private static final String SERVICES = "META-INF/services/";

  /// The modules that use the internal packages of others.
  private static final ModuleDesc[] OWN_MODULES =
      Stream.of(
              "adapters cli cluster junit langchain4j mcap parquet search server spring sync"
                  .split(" ", -1))
          .map(name -> ModuleDesc.of("dev.varve." + name))
          .toArray(ModuleDesc[]::new);

  private final Predicate<String> isApi;
  private final Set<String> packages = new TreeSet<>();
  private final Set<String> uses = new TreeSet<>();
  private final Map<String, List<ClassDesc>> provides = new TreeMap<>();

  private FinishJar(Predicate<String> isApi) {
    this.isApi = isApi;
  }

  public static void main(String[] arguments) throws IOException {
    String jar = arguments[0];
    boolean links = arguments[2].equals("--link");
    // Maven compiles a module again whenever a jar that it uses has been written.
    Path finished = Path.of(jar).resolveSibling("jar-finished");
    if (Files.exists(finished) && Files.readString(finished).equals(stateOf(jar))) {
      return;
    }

    List<String> update =
        new ArrayList<>(List.of("--update", "--file", jar, "--date", arguments[1]));
    Predicate<String> isApi = _ -> true;
    for (int i = links ? 3 : 2; i < arguments.length; i += 3) {
      if (arguments[i].equals("--api")) {
        String prefix = arguments[i + 1];
        isApi = Stream.of(arguments[i + 2].split(",", -1)).map(prefix::concat).toList()::contains;
        continue;
      }
      // Each step has its own directory, because javac would read a descriptor in its output.
      Path added =
          Files.createDirectories(Path.of(jar).resolveSibling("jar" + arguments[i].substring(1)));
      String file =
          switch (arguments[i]) {
            case "--module" ->
                new FinishJar(isApi).describe(jar, arguments[i + 1], arguments[i + 2], added);
            case "--portable" -> compile(arguments[i + 1], arguments[i + 2], added);
            default -> throw new IllegalArgumentException("unknown step " + arguments[i]);
          };
      update.addAll(List.of("-C", added.toString(), file));
    }
    if (update.contains("-C")) {
      run("jar", update);
    }
    if (links) {
      link(Path.of(jar), OffsetDateTime.parse(arguments[1]).toLocalDateTime());
    }
    Files.writeString(finished, stateOf(jar));
  }

  private static String stateOf(String jar) throws IOException {
    return Files.size(Path.of(jar)) + " " + Files.getLastModifiedTime(Path.of(jar));
  }

  private static void link(Path jar, LocalDateTime time) throws IOException {
    Map<String, byte[]> files = new LinkedHashMap<>();
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : Collections.list(zip.entries())) {
        files.put(entry.getName(), zip.getInputStream(entry).readAllBytes());
      }
    }
    Linker.link(files);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
      for (Map.Entry<String, byte[]> file : files.entrySet()) {
        ZipEntry entry = new ZipEntry(file.getKey());
        entry.setTimeLocal(time);
        if (file.getKey().endsWith(".class")) {
          leaveUncompressed(entry, file.getValue());
        }
        zip.putNextEntry(entry);
        zip.write(file.getValue());
      }
    }
    Files.write(jar, bytes.toByteArray());
  }

  /// Inflating a class takes a third as long as defining it.
  private static void leaveUncompressed(ZipEntry entry, byte[] content) {
    CRC32 checksum = new CRC32();
    checksum.update(content);
    entry.setMethod(ZipEntry.STORED);
    entry.setSize(content.length);
    entry.setCrc(checksum.getValue());
  }

  /// Returns the name of the class file. The class must have no nested classes.
  private static String compile(String source, String classPath, Path target) {
    run(
        "javac",
        List.of(
            "--release",
            "11",
            "-g",
            "-parameters",
            "-proc:none",
            "-implicit:none",
            "-encoding",
            "UTF-8",
            "-XDstringConcat=inline",
            "-cp",
            classPath,
            "-d",
            target.toString(),
            source));
    return source
        .replace(File.separatorChar, '/')
        .replaceFirst(".*src/main/java/(.*)java", "$1class");
  }

  private static void run(String tool, List<String> arguments) {
    ToolProvider provider = ToolProvider.findFirst(tool).orElseThrow();
    if (provider.run(System.out, System.err, arguments.toArray(String[]::new)) != 0) {
      throw new IllegalStateException(tool + " failed");
    }
  }

  /// Returns the name of the descriptor's file.
  private String describe(String jar, String name, String required, Path target)
      throws IOException {
    read(jar);
    ModuleAttribute module =
        ModuleAttribute.of(
            ModuleDesc.of(name),
            builder -> {
              builder.moduleFlags(ClassFile.ACC_OPEN);
              builder.requires(ModuleDesc.of("java.base"), ClassFile.ACC_MANDATED, null);
              for (String other : required.split(",", -1)) {
                if (other.endsWith("?")) {
                  builder.requires(
                      ModuleDesc.of(other.replace("?", "")), ClassFile.ACC_STATIC_PHASE, null);
                } else if (!other.equals("java.base")) {
                  builder.requires(ModuleDesc.of(other), ClassFile.ACC_TRANSITIVE, null);
                }
              }
              for (String each : packages) {
                builder.exports(
                    PackageDesc.of(each), 0, isApi.test(each) ? new ModuleDesc[0] : OWN_MODULES);
              }
              uses.forEach(service -> builder.uses(ClassDesc.ofDescriptor(service)));
              provides.forEach((service, classes) ->
                  builder.provides(ClassDesc.of(service), classes.toArray(ClassDesc[]::new)));
            });
    // Maven reads descriptors too, and may run on an older JDK.
    byte[] bytes =
        ClassFile.of().buildModule(module, file -> file.withVersion(ClassFile.JAVA_11_VERSION, 0));
    Files.write(target.resolve("module-info.class"), bytes);
    return "module-info.class";
  }

  private void read(String jar) throws IOException {
    try (ZipFile zip = new ZipFile(jar)) {
      for (ZipEntry entry : Collections.list(zip.entries())) {
        String name = entry.getName();
        byte[] bytes = zip.getInputStream(entry).readAllBytes();
        if (name.startsWith(SERVICES) && !entry.isDirectory()) {
          provides.put(
              name.substring(SERVICES.length()),
              new String(bytes, StandardCharsets.UTF_8)
                  .lines()
                  .map(line -> line.replaceFirst("#.*", "").strip())
                  .filter(line -> !line.isEmpty())
                  .map(ClassDesc::of)
                  .toList());
        } else if (name.endsWith(".class") && name.contains("/")) {
          packages.add(name.substring(0, name.lastIndexOf('/')).replace('/', '.'));
          if (new String(bytes, StandardCharsets.ISO_8859_1).contains("java/util/ServiceLoader")) {
            findServices(ClassFile.of().parse(bytes));
          }
        }
      }
    }
  }

  /// Takes the last class literal before a call of `ServiceLoader.load` as the service.
  private void findServices(ClassModel type) {
    for (MethodModel method : type.methods()) {
      String literal = null;
      for (CodeElement step : method.code().map(CodeModel::elementList).orElse(List.of())) {
        if (step instanceof ConstantInstruction constant
            && constant.constantValue() instanceof ClassDesc named) {
          literal = named.descriptorString();
        } else if (step instanceof InvokeInstruction call
            && call.owner().name().equalsString("java/util/ServiceLoader")
            && call.name().equalsString("load")) {
          if (literal == null) {
            throw new IllegalStateException(
                type.thisClass().name() + " must name its service by a class literal");
          }
          uses.add(literal);
        }
      }
    }
  }
}
