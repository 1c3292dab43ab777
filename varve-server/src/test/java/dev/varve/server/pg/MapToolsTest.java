package dev.varve.server.pg;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.server.TestServer;
import dev.varve.server.compat.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs ogr2ogr and osm2pgsql.
@Tag("acceptance")
final class MapToolsTest {
  private static final String ZONES =
      """
      WKT,name
      "POLYGON ((10 59,11 59,11 60,10 59))",dock
      "POLYGON ((20 50,21 50,21 51,20 50))",yard
      """;

  private static final String MAP =
      """
      <osm version="0.6">
        <node id="1" version="1" lat="59" lon="10"><tag k="amenity" v="cafe"/><tag k="wifi" v="yes"/></node>
        <node id="2" version="1" lat="59" lon="10.01"/>
        <way id="1" version="1"><nd ref="1"/><nd ref="2"/><tag k="highway" v="primary"/></way>
      </osm>
      """;

  private static final String CHANGE =
      """
      <osmChange version="0.6"><modify><node id="2" version="2" lat="59" lon="10.02"/></modify></osmChange>
      """;

  @AutoClose private final TestServer server = new TestServer("pg-port=0");
  @TempDir Path directory;

  /// Runs a command line that finds the server through the environment.
  private String run(String input, String command) throws Exception {
    String line =
        "env PGHOST=127.0.0.1 PGUSER=default PGDATABASE=varve PGPORT=%d %s"
            .formatted(server.server.pgPort().orElseThrow(), command);
    return Programs.run(input, line.split(" ", -1));
  }

  private String psql(String sql) throws Exception {
    return run(sql, "psql -XAtq -v ON_ERROR_STOP=1").strip();
  }

  @Test
  void ogr2ogr_writes_replaces_and_reads_layers() throws Exception {
    psql("CREATE EXTENSION postgis");
    Path file = Files.writeString(directory.resolve("zones.csv"), ZONES);
    for (String type : List.of("geometry", "geography")) {
      String options =
          "-overwrite -oo KEEP_GEOM_COLUMNS=NO -a_srs EPSG:4326 -nlt POLYGON -lco GEOM_TYPE="
              + type;
      assertEquals("", run("", "ogr2ogr " + options + " PG:dbname=varve " + file));
      assertEquals("4326", psql("SELECT srid FROM " + type + "_columns"));
      String found =
          run(
              "",
              "ogr2ogr -f CSV -lco GEOMETRY=AS_WKT -spat 19 49 22 52 /vsistdout/ PG:dbname=varve"
                  + " zones");
      assertEquals(ZONES.lines().skip(2).toList(), found.lines().skip(1).toList());
    }
  }

  @Test
  void osm2pgsql_imports_and_updates_a_map() throws Exception {
    psql("CREATE EXTENSION postgis; CREATE EXTENSION hstore");
    String command = "osm2pgsql --slim --hstore --cache 10 ";
    run("", command + Files.writeString(directory.resolve("map.osm"), MAP));
    run("", command + "--append " + Files.writeString(directory.resolve("map.osc"), CHANGE));
    assertEquals("cafe|yes", psql("SELECT amenity, tags -> 'wifi' FROM planet_osm_point"));
    assertEquals(
        "LINESTRING(10 59,10.02 59)",
        psql("SELECT st_astext(st_transform(way, 4326), 6) FROM planet_osm_line"));
  }
}
