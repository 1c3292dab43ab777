package dev.varve.sql.plan.distribute;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TableCodec;
import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.function.BoundFunction;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.function.Primitive;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.function.aggregate.PartialStates;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.SetCall;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.TableCall;
import dev.varve.sql.plan.Var;
import dev.varve.sql.shard.MessageWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Encodes a fragment as bound, so that each shard can optimize it for its own rows. Tables are
/// named by id and functions by signature. [FragmentReader] reverses it.
public final class FragmentWriter {
  private final MessageWriter out = new MessageWriter();
  private final Rel.Gather gather;
  private final FunctionRegistry functions;
  private final Map<Var, Integer> columns = new HashMap<>();
  private final Set<Var> read = new HashSet<>();
  private final List<List<Var>> inputColumns = new ArrayList<>();

  /// Encodes a gather's fragment with the values that it returns.
  public FragmentWriter(
      Rel.Gather gather, List<? extends Scalar> outputs, FunctionRegistry functions) {
    this.gather = gather;
    this.functions = functions;
    rel(gather.fragment());
    switch (gather.change() == null ? null : gather.change().change()) {
      case Command.Update update -> {
        out.text("update");
        rel(update.target());
        scalars(update.row());
      }
      case Command.Insert insert -> {
        Command.Upsert upsert = requireNonNull(insert.upsert());
        out.text("upsert");
        rel(insert.target());
        read(insert.values());
        out.list(upsert.arbiters(), (Index index) -> out.number(index.id()));
        define(upsert.excluded());
        scalars(upsert.row());
        scalar(upsert.condition());
      }
      case Command.Delete delete -> {
        out.text("delete");
        rel(delete.target());
      }
      case null, default -> out.text("read");
    }
    scalars(outputs);
    out.list(
        gather.inputs(),
        (Rel.Input input) -> {
          List<Var> all = input.source().columns();
          column(input.rows());
          out.list(all, (Var column) -> out.flag(read.contains(column)));
          inputColumns.add(all.stream().filter(read::contains).toList());
        });
  }

  /// Returns the encoded fragment.
  public byte[] toBytes() {
    return out.toBytes();
  }

  /// Returns the columns that the fragment reads of each of its inputs.
  public List<List<Var>> inputColumns() {
    return inputColumns;
  }

  static boolean canWrite(AggregateFunction function, FunctionRegistry functions) {
    return function.method() instanceof PartialStates.Partial partial
        ? canWrite(partial.function(), functions)
        : function.method() instanceof AggregateFunction.Intrinsic
            || functions.nameOf(function) != null;
  }

  /// Differs if the coordinator and a shard disagree about a table.
  static int fingerprint(Table table) {
    return TableCodec.fingerprint(table);
  }

  private void rel(Rel rel) {
    out.text(rel.getClass().getSimpleName());
    Rels.inputs(rel).forEach(this::rel);
    switch (rel) {
      case Rel.Scan r -> {
        out.number(r.table().id()).number(fingerprint(r.table())).text(r.alias());
        out.list(
            r.columns(),
            (Var column) ->
                out.number(number(column))
                    .number(column.ordinal())
                    .flag(column.isPadded())
                    .flag(column.isAssigned()));
      }
      case Rel.Rows r -> {
        define(r.columns());
        out.list(r.rows(), (List<Scalar> row) -> scalars(row));
      }
      case Rel.Functions r -> {
        out.list(
            r.calls(),
            (TableCall call) -> {
              scalar(call.call());
              out.list(
                  call.fields(),
                  (TableFunction.Field field) -> out.text(field.name()).type(field.type()));
              define(call.columns());
            });
        define(Stream.ofNullable(r.ordinality()).toList());
      }
      case Rel.Returned r -> {
        column(r.rows());
        define(r.columns());
      }
      case Rel.Filter r -> scalars(r.conditions());
      case Rel.Compute r -> {
        define(r.columns());
        scalars(r.values());
      }
      case Rel.Aggregate r -> {
        read(r.keys());
        out.list(r.calls(), this::call);
      }
      case Rel.Window r -> {
        Rel.WindowSpec spec = r.spec();
        read(spec.partition());
        order(spec.order());
        out.choice(spec.unit());
        for (Rel.FrameBound bound : List.of(spec.start(), spec.end())) {
          out.number(bound.direction());
          scalars(Stream.ofNullable(bound.offset()).toList());
        }
        out.choice(spec.exclusion()).list(r.calls(), this::call);
      }
      case Rel.Sort r -> order(r.keys());
      case Rel.Limit r -> scalars(List.of(r.count(), r.offset()));
      case Rel.Lock r ->
          out.list(
              r.targets(),
              (Rel.LockTarget target) -> {
                rel(target.scan());
                out.choice(target.strength()).choice(target.policy());
              });
      case Rel.Join r -> {
        out.choice(r.type());
        scalars(r.conditions());
      }
      case Rel.LoopJoin r -> out.choice(r.type());
      default -> throw new IllegalArgumentException("not part of a fragment: " + rel.getClass());
    }
  }

  private int number(Var column) {
    return columns.computeIfAbsent(column, _ -> columns.size());
  }

  private void column(Var column) {
    boolean known = columns.containsKey(column);
    out.number(number(column));
    if (!known) {
      out.type(column.type());
    }
  }

  private void define(List<Var> all) {
    out.list(all, this::column);
  }

  private void read(List<Var> all) {
    read.addAll(all);
    define(all);
  }

  private void order(List<SortKey> keys) {
    read.addAll(SortKey.columns(keys));
    out.list(
        keys,
        (SortKey key) -> {
          column(key.column());
          out.flag(key.descending()).flag(key.nullsFirst());
        });
  }

  private void call(SetCall call) {
    column(call.result());
    aggregate(call.function());
    read(call.args());
    out.flag(call.marked()).flag(call.distinct());
    order(call.order());
  }

  private void aggregate(AggregateFunction function) {
    switch (function.method()) {
      case AggregateFunction.Intrinsic intrinsic ->
          out.text("intrinsic").choice(function.form()).choice(intrinsic);
      case PartialStates.Partial partial -> {
        out.text("partial");
        aggregate(partial.function());
      }
      default -> {
        String name = requireNonNull(functions.nameOf(function));
        out.text("named");
        overload(
            name,
            functions.overloads(name).stream()
                .filter(f -> f.body().equals(function))
                .findFirst()
                .orElseThrow());
      }
    }
  }

  private void overload(String name, ScalarFunction function) {
    out.text(name).text(function.parameters().toString());
  }

  private void scalars(List<? extends Scalar> values) {
    out.list(values, this::scalar);
  }

  private void scalar(Scalar value) {
    int operand = value instanceof Scalar.Constant ? -1 : gather.operands().indexOf(value);
    if (operand >= 0) {
      out.text("$").number(operand).type(value.type());
      return;
    }
    switch (value) {
      case Var column -> {
        read.add(column);
        out.text("v");
        column(column);
      }
      case Scalar.Constant constant -> out.text("k").value(constant.value()).type(constant.type());
      case Scalar.Apply apply -> {
        out.text("a").choice(apply.op());
        scalars(apply.args());
        out.type(apply.type());
      }
      case Scalar.Call call -> {
        BoundFunction function = call.function();
        if (function.overload().body() instanceof Primitive primitive) {
          out.text("p")
              .text(call.name())
              .choice(primitive)
              .flag(function.overload().traits().contains(ACCEPTS_NULL));
        } else {
          out.text("f");
          overload(call.name(), function.overload());
        }
        out.type(function.type())
            .list(function.parameterTypes(), out::type)
            .list(function.argumentTypes(), out::type);
        scalars(call.args());
      }
      case Subquery query -> {
        out.text("q").choice(query.kind());
        rel(query.logical());
        read(query.columns());
        out.choice(query.op());
        scalars(query.args());
      }
      case Scalar.Parameter _ ->
          throw new IllegalArgumentException("a parameter must be an operand");
    }
  }
}
