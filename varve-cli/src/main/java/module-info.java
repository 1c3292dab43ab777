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
  opens dev.varve.cli.backup to
      info.picocli;
  opens dev.varve.cli.bench to
      info.picocli;
  opens dev.varve.cli.cluster to
      info.picocli;
  opens dev.varve.cli.command to
      info.picocli;
  opens dev.varve.cli.query to
      info.picocli;
  opens dev.varve.cli.diagnosis to
      info.picocli;
  opens dev.varve.cli.encryption to
      info.picocli;
  opens dev.varve.cli.maintenance to
      info.picocli;
  opens dev.varve.cli.plugin to
      info.picocli;
  opens dev.varve.cli.quickstart to
      info.picocli;
  opens dev.varve.cli.server to
      info.picocli;
  opens dev.varve.cli.transfer to
      info.picocli;

  uses dev.varve.kv.ImportFormat;
}
