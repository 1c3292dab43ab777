// SQL with text and vector search. Usage: java -cp "$VARVE_HOME/lib/*" Jdbc.java DIRECTORY

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

final class Jdbc {
  public static void main(String[] arguments) throws SQLException {
    try (Connection db = DriverManager.getConnection("jdbc:varve:" + arguments[0]);
        Statement script = db.createStatement()) {
      script.execute(
          """
          CREATE TABLE IF NOT EXISTS seen (note TEXT PRIMARY KEY, look VECTOR(2));
          CREATE TEXT INDEX IF NOT EXISTS seen_note ON seen (note) WITH (analyzer = 'english');
          CREATE VECTOR INDEX IF NOT EXISTS seen_look ON seen (look);
          INSERT INTO seen VALUES ('a red mug', [1, 0]), ('two blue mugs', [0, 1]),
            ('a blue door', [0, 1]) ON CONFLICT DO NOTHING
          """);
      try (PreparedStatement nearest =
          db.prepareStatement(
              "SELECT note FROM seen WHERE MATCH(note) AGAINST(?) ORDER BY look <-> ? LIMIT 1")) {
        nearest.setString(1, "mug");
        nearest.setObject(2, new float[] {0.1f, 0.9f});
        try (ResultSet rows = nearest.executeQuery()) {
          while (rows.next()) {
            System.out.println("nearest mug: " + rows.getString("note"));
          }
        }
      }
    }
  }
}
