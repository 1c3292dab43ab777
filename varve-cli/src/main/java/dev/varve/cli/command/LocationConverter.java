package dev.varve.cli.command;

import dev.varve.Locations;
import dev.varve.kv.UsageException;
import java.nio.file.Path;
import java.util.function.Function;
import picocli.CommandLine;

/// Converts an argument that can also be in object storage. All other paths reject URLs.
public final class LocationConverter implements CommandLine.ITypeConverter<Path> {
  /// For picocli.
  public LocationConverter() {}

  @Override
  public Path convert(String text) {
    return parse(text, Locations::parse);
  }

  /// Converts an argument that must be local.
  public static Path local(String text) {
    return parse(text, Locations::local);
  }

  private static Path parse(String text, Function<String, Path> parser) {
    try {
      return parser.apply(text);
    } catch (UsageException e) {
      throw new CommandLine.TypeConversionException(e.getMessage());
    }
  }
}
