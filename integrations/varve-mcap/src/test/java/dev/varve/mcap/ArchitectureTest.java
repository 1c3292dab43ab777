package dev.varve.mcap;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The container and the decoders are independent, and only the core's public API is used.
@Tag("slow")
class ArchitectureTest {
  @Test
  void imports_point_one_way() {
    Map<String, String> allowed =
        Map.of(
            "dev.varve.mcap",
            "mcap.*|sql.*|kv",
            "dev.varve.mcap.upgrade",
            "mcap.(upgrade|table|file|message)|sql.*",
            "dev.varve.mcap.sparkplug",
            "mcap.(sparkplug|message)|sql.type",
            "dev.varve.mcap.table",
            "mcap.table|sql.*|kv",
            "dev.varve.mcap.file",
            "mcap.file|zstd|kv",
            "dev.varve.mcap.message",
            "mcap.message|sql.type|sql.ingest");
    var classes =
        new ClassFileImporter()
            .importUrl(McapImport.class.getProtectionDomain().getCodeSource().getLocation());
    assertTrue(classes.contain(McapImport.class));
    for (JavaClass from : classes) {
      for (var dependency : from.getDirectDependenciesFromSelf()) {
        String to = dependency.getTargetClass().getPackageName();
        assertTrue(
            !to.startsWith("dev.varve.")
                || to.matches("dev.varve.(" + allowed.get(from.getPackageName()) + ")"),
            dependency.toString());
      }
    }
  }
}
