package example;

import dev.varve.search.AnalyzerPlugin;
import dev.varve.server.command.Args;
import dev.varve.server.command.Command;
import dev.varve.server.command.CommandPlugin;
import dev.varve.server.command.Context;
import dev.varve.server.command.Handler;
import dev.varve.server.command.Keys;
import dev.varve.server.command.Numbers;
import dev.varve.server.datatype.StringValue;
import dev.varve.server.reply.Reply;
import dev.varve.sql.function.FunctionPlugin;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.analysis.de.GermanAnalyzer;

/// Adds a SQL function, a text analyzer and a server command.
public final class ExamplePlugin implements FunctionPlugin, AnalyzerPlugin, CommandPlugin {
  @Override
  public String name() {
    return "example";
  }

  @Override
  public void addFunctions(BiConsumer<String, ScalarFunction> functions) {
    ScalarFunction.Body slug = a -> a.text(0).toLowerCase(Locale.ROOT).replaceAll("(?U)\\W+", "-");
    functions.accept("slug", ScalarFunction.of(SqlType.TEXT, List.of(SqlType.TEXT), slug));
  }

  @Override
  public Map<String, Analyzer> analyzers() {
    return Map.of("german", new GermanAnalyzer());
  }

  @Override
  public List<Command<Handler>> commands() {
    return List.of(
        Command.of(
            "setmax key integer",
            3,
            "write fast @string",
            Keys.at(1, Keys.Access.READ_WRITE),
            "Keeps the greater of the stored and the given integer, and returns it.",
            ExamplePlugin::setMax));
  }

  private static Reply setMax(Context context, Args args) {
    StringValue value = new StringValue(context.db().entry(args.get(1)));
    long max = args.integer(2);
    if (value.exists()) {
      max = Math.max(max, Numbers.parseLong(value.bytes(), Numbers.NOT_INTEGER));
    }
    value.set(Numbers.bytes(max));
    return Reply.of(max);
  }
}
