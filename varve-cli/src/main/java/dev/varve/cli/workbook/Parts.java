package dev.varve.cli.workbook;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.cli.input.CountingInput;
import dev.varve.cli.input.Expansion;
import dev.varve.cli.input.ZipArchive;
import dev.varve.cli.text.Amounts;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.net.URLDecoder;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.zip.ZipEntry;
import org.jspecify.annotations.Nullable;

/// The files of a workbook's archive, and the links between them. Paths ignore case.
///
/// @threads one at a time
final class Parts {
  /// Everything but the sheets is held in memory.
  private static final long RESIDENT_BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;

  /// The paths that a part links to, by the link's id and by the last word of its type.
  record Links(Map<String, String> byId, Map<String, String> byType) {}

  private final ZipArchive zip;
  private final String book;
  private final Expansion expansion;
  private final Runnable tick;
  private final Map<String, ZipEntry> entries = new HashMap<>();
  private long expanded;
  private long resident;

  /// @param tick is called for each block that is read; it may throw
  Parts(ZipArchive zip, String book, Expansion expansion, Runnable tick) {
    this.zip = zip;
    this.book = book;
    this.expansion = expansion;
    this.tick = tick;
    zip.files().forEach(entry -> entries.put(resolve("", entry.getName()), entry));
  }

  /// Returns the path of `target` as seen from the part `source`.
  private static String resolve(String source, String target) {
    String path = target.replace('\\', '/');
    Deque<String> steps = new ArrayDeque<>();
    for (String step : (path.startsWith("/") ? path : source + "/../" + path).split("/", -1)) {
      if (step.equals("..")) {
        steps.pollLast();
      } else if (!step.isEmpty() && !step.equals(".")) {
        steps.add(unescape(step).toLowerCase(Locale.ROOT));
      }
    }
    return String.join("/", steps);
  }

  private static String unescape(String step) {
    try {
      return URLDecoder.decode(step, UTF_8);
    } catch (IllegalArgumentException _) {
      return step;
    }
  }

  /// Reads the links of a part, or those of the archive for the empty path.
  Links links(String source) throws IOException {
    int name = source.lastIndexOf('/') + 1;
    String path = source.substring(0, name) + "_rels/" + source.substring(name) + ".rels";
    Links links = new Links(new HashMap<>(), new HashMap<>());
    if (entries.containsKey(path)) {
      try (XmlPart xml = open(path, true)) {
        while (xml.nextChild(1, "Relationship")) {
          String target = resolve(source, xml.attribute("Target"));
          String type = xml.attribute("Type");
          links.byId.put(xml.attribute("Id"), target);
          links.byType.put(type.substring(type.lastIndexOf('/') + 1), target);
        }
        xml.finish();
      }
    }
    return links;
  }

  /// Returns the part that a link of this type names, or else one with the usual name, or null.
  @Nullable String find(Links links, String type, String usualName) {
    String linked = links.byType.get(type);
    return linked != null && entries.containsKey(linked)
        ? linked
        : entries.keySet().stream()
            .filter(path -> path.matches("(xl/)?" + usualName + "\\d*\\.xml"))
            .min(String::compareTo)
            .orElse(null);
  }

  /// Opens a part at its root element. The sizes that an archive states prove nothing, so the
  /// limits count what is read.
  XmlPart open(String path, boolean isResident) throws IOException {
    ZipEntry entry = entries.get(path);
    if (entry == null) {
      throw XmlPart.invalid(book, "it lacks the part " + path);
    }
    long[] counted = {0};
    CountingInput in =
        new CountingInput(
            zip.open(entry),
            total -> {
              charge(total - counted[0], isResident);
              counted[0] = total;
            });
    try {
      XmlPart xml = new XmlPart(in, book, path);
      var _ = xml.nextChild(0);
      return xml;
    } catch (IOException | RuntimeException e) {
      in.close();
      throw e;
    }
  }

  private void charge(long bytes, boolean isResident) {
    tick.run();
    expansion.check(expanded += bytes);
    if (isResident && (resident += bytes) > RESIDENT_BYTES_MAX) {
      throw new UsageException(
          "the shared strings and styles of %s exceed %s, an eighth of the heap; raise it, for example with VARVE_OPTS=-Xmx4g"
              .formatted(book, Amounts.bytes(RESIDENT_BYTES_MAX)));
    }
  }

  /// Restarts the count of expanded bytes, before a part is read a second time.
  void recount() {
    expanded = 0;
  }
}
