package dev.varve.compatibility;

import dev.varve.cli.CommandNames;
import dev.varve.server.command.server.Commands;
import dev.varve.server.config.Setting;
import java.io.IOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// The names that scripts and configuration files depend on, one per line.
final class PublicNames {
  static final String FILE = "names.txt";

  private PublicNames() {}

  static Set<String> all() throws IOException {
    Set<String> names = new TreeSet<>(CommandNames.all());
    for (Setting setting : Setting.values()) {
      names.add("setting " + setting.key());
    }
    Commands.builtIn().commands().forEach(command -> names.add("redis " + command.name()));
    ClassLoader loader = PublicNames.class.getClassLoader();
    Pattern property = Pattern.compile("\"name\": *\"(varve\\.[^\"]+)\"");
    for (URL file :
        Collections.list(loader.getResources("META-INF/spring-configuration-metadata.json"))) {
      try (var in = file.openStream()) {
        property
            .matcher(new String(in.readAllBytes(), StandardCharsets.UTF_8))
            .results()
            .forEach(match -> names.add("spring " + match.group(1)));
      }
    }
    return names;
  }
}
