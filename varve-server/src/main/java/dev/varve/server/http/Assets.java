package dev.varve.server.http;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Serves the workbench's files, and under `/lib` the scripts and styles of its WebJars.
final class Assets {
  private static final Pattern OWN = Pattern.compile("/([a-z]+\\.(html|css|js|svg))");
  private static final Pattern LIBRARY =
      Pattern.compile("/lib/(codemirror|uplot)((?:/[\\w-]+){2,3}(?:\\.\\w+){0,2}\\.(css|js))");
  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");

  private Assets() {}

  static Response get(String path) throws IOException {
    Matcher own = OWN.matcher(path.equals("/") ? "/index.html" : path);
    if (own.matches()) {
      return read(own.group(1), own.group(2));
    }
    Matcher library = LIBRARY.matcher(path);
    if (!library.matches()) {
      throw notFound();
    }
    String name = library.group(1);
    Properties pom = new Properties();
    try (InputStream in = open("/META-INF/maven/org.webjars.npm/" + name + "/pom.properties")) {
      pom.load(in);
    }
    String root = "/META-INF/resources/webjars/" + name + "/" + pom.getProperty("version");
    return read(root + library.group(2), library.group(3));
  }

  private static Response read(String resource, String extension) throws IOException {
    try (InputStream in = open(resource)) {
      return new Response(200, requireNonNull(TYPES.get(extension)), in.readAllBytes());
    }
  }

  /// A class in a named module finds only its own module's resources.
  private static InputStream open(String resource) {
    InputStream in =
        resource.startsWith("/")
            ? Assets.class.getClassLoader().getResourceAsStream(resource.substring(1))
            : Assets.class.getResourceAsStream(resource);
    if (in == null) {
      throw notFound();
    }
    return in;
  }

  private static Rejection notFound() {
    return new Rejection(404, "not found; try /, /metrics, /livez or /readyz");
  }
}
