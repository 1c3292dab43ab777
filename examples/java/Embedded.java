// An embedded key-value store. Usage: java -cp "$VARVE_HOME/lib/*" Embedded.java DIRECTORY

import dev.varve.Varve;
import dev.varve.kv.Codecs;
import dev.varve.kv.Store;
import dev.varve.kv.TypedMap;
import java.nio.file.Path;

final class Embedded {
  public static void main(String[] arguments) {
    try (Store store = Varve.open(Path.of(arguments[0]))) {
      TypedMap<String, Long> visits = store.map("visits", Codecs.STRING, Codecs.LONG);
      visits.merge("ada", 1L, Long::sum); // atomic, and durable on return
      visits.merge("grace", 5L, Long::sum);
      System.out.println(visits);
    }
  }
}
