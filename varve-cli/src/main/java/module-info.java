/// The `varve` command.
module dev.varve.cli {
  requires de.siegmar.fastcsv;
  requires dev.varve.core;
  requires info.picocli;
  requires java.management;
  requires java.net.http;
  requires java.sql;
  requires org.jline.reader;
  requires org.jline.terminal;
  requires tools.jackson.core;
  requires static org.jspecify;

  opens dev.varve.cli to
      info.picocli;

  uses dev.varve.kv.ImportFormat;
}
