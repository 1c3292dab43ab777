package dev.varve.sql.exec;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Spool;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.distribute.FragmentReader;
import dev.varve.sql.plan.optimize.Optimizer;
import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.ShardAccess;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.remote.RemoteRows;
import dev.varve.sql.storage.shard.ShardRows;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves a coordinator's requests on a shard, and keeps the plans of recent fragments.
///
/// @threads safe
public final class Fragments {
  private static final int PLANS_MAX = 128;
  private static final int CACHED_BYTES_MAX = 8 << 10;

  /// An optimized fragment. One statement uses it at a time.
  private record Plan(
      Catalog catalog, List<FragmentReader.Input> inputs, Frame frame, Map<Table, Long> rows) {
    @SuppressWarnings("ReferenceEquality") // An unchanged catalog keeps its instance.
    boolean isCurrent(StatementContext context) {
      return catalog == context.schema().catalog()
          && rows.entrySet().stream()
              .noneMatch(
                  size -> Program.hasDrifted(size.getValue(), context.rowCount(size.getKey())));
    }
  }

  private final FunctionRegistry functions;

  /// The idle plans of each fragment, from the least recently used fragment on.
  private final LinkedHashMap<String, Deque<Plan>> idle = new LinkedHashMap<>(16, 0.75f, true);

  /// Creates the service of one database.
  public Fragments(FunctionRegistry functions) {
    this.functions = functions;
  }

  /// Returns the handler of one statement's requests.
  public ShardAccess.Handler serve(StatementContext context) {
    return new Counterpart(context);
  }

  private synchronized @Nullable Plan take(String fragment) {
    Deque<Plan> plans = idle.get(fragment);
    return plans == null ? null : plans.poll();
  }

  private synchronized void keep(String fragment, Plan plan) {
    if (fragment.length() <= CACHED_BYTES_MAX && plan.frame.isIdle()) {
      Deque<Plan> plans = idle.computeIfAbsent(fragment, _ -> new ArrayDeque<>());
      if (plans.size() < 8) {
        plans.push(plan);
      }
      if (idle.size() > PLANS_MAX) {
        idle.pollFirstEntry();
      }
    }
  }

  private Plan plan(String key, byte[] fragment, StatementContext context) {
    for (Plan plan = take(key); plan != null; plan = take(key)) {
      if (plan.isCurrent(context)) {
        return plan;
      }
    }
    FragmentReader reader = FragmentReader.read(fragment, context, functions);
    Optimizer optimizer = new Optimizer(context, functions);
    Command command = optimizer.optimize(reader.command());
    return new Plan(
        context.schema().catalog(),
        reader.inputs(),
        new Frame(command, context.schema().catalog(), context.tuning(), null, () -> {}),
        optimizer.tableRows());
  }

  private record Open(String key, Plan plan, Result rows) {}

  private final class Counterpart implements ShardAccess.Handler {
    private final StatementContext context;
    private final ShardRows changes;
    private final Map<Integer, Open> results = new HashMap<>();

    Counterpart(StatementContext context) {
      this.context = context;
      changes = new ShardRows(context);
    }

    @Override
    public byte[] handle(byte[] request) {
      MessageReader in = new MessageReader(request, context.schema().catalog());
      String user = in.optionalText();
      Supplier<byte[]> work = () -> in.flag() ? changes.run(in) : read(in);
      return user == null || context.role() == ShardRole.COORDINATOR
          ? work.get()
          : context.runAs(context.identity().as(user), work);
    }

    private byte[] read(MessageReader in) {
      int id = in.integer();
      long wanted = Math.max(1, in.number());
      long changed = 0;
      if (in.flag()) {
        close(id);
        Open opened = open(in);
        results.put(id, opened);
        changed = Math.max(0, opened.rows.updateCount());
      }
      Result rows = requireNonNull(results.get(id)).rows;
      MessageWriter out = new MessageWriter();
      int count = 0;
      boolean more = true;
      // One row beyond the wanted ones shows that a short result has ended.
      while (more && count <= wanted && out.size() < RemoteRows.MESSAGE_BYTES) {
        @Nullable Object[] row = rows.next();
        more = row != null;
        if (row != null) {
          out.values(row);
          count++;
        }
      }
      if (!more) {
        close(id);
      }
      return new MessageWriter()
          .number(changed)
          .flag(more)
          .number(count)
          .bytes(out.toBytes())
          .toBytes();
    }

    private Open open(MessageReader in) {
      byte[] fragment = in.bytes();
      String key = new String(fragment, ISO_8859_1);
      Plan plan = plan(key, fragment, context);
      Environment environment = plan.frame.environment;
      Runnable receive =
          () ->
              plan.inputs.forEach(
                  input -> environment.slot(input.rows()).value = spool(input, in, environment));
      Result rows = context.metered(() -> plan.frame.run(context, in.values(), receive));
      return new Open(key, plan, rows);
    }

    private static Spool spool(
        FragmentReader.Input input, MessageReader in, Environment environment) {
      Spool spool = new Spool(environment.workspace, input.types());
      Batch batch = new Batch(input.types());
      @Nullable Object[] row = new Object[input.types().size()];
      while (in.flag()) {
        Arrays.setAll(row, i -> input.sent().get(i) ? in.value() : null);
        spool.add(batch.clear().appendValues(row), 0);
      }
      return spool;
    }

    private void close(int id) {
      Open open = results.remove(id);
      if (open != null) {
        open.rows.close();
        open.plan.inputs.forEach(
            input -> open.plan.frame.environment.slot(input.rows()).value = null);
        keep(open.key, open.plan);
      }
    }

    @Override
    public void close() {
      List.copyOf(results.keySet()).forEach(this::close);
    }
  }
}
