package dev.varve.server.datatype.json;

import static dev.varve.server.reply.CommandException.error;

import dev.varve.server.datatype.json.Node.Kind;
import dev.varve.server.datatype.json.Step.Condition;
import dev.varve.server.datatype.json.Step.Term;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.regex.Flags;
import dev.varve.sql.type.regex.Regex;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// One evaluation of a path. Its work is bounded, because other clients wait for it.
final class Selection implements Regex.Guard {
  /// The bytes that any path may read, and how often it may read the document besides.
  private static final long WORK_MIN = 1 << 28;

  private static final int PASSES = 2 * Node.DEPTH_MAX;

  /// What visiting a value, and a regular expression's work between two checks, count as.
  private static final int VISIT_WORK = 16;

  private static final int REGEX_WORK = 1 << 16;

  /// What reading a container's next item, and any other, count as besides their lengths.
  private static final int ITEM_WORK = 64;

  private static final int LOOKUP_WORK = 1024;
  private static final long REGEX_BYTES_MAX = 16 << 20;

  private static final int CHARGED_STEP = 4096;

  private final Node root;
  private final LongConsumer charge;
  private final IdentityHashMap<Term, List<Node>> fromRoot = new IdentityHashMap<>(2);
  private long workLeft;

  /// The values in the lists that are in use, and the most that there have been.
  private long held;

  private long charged;

  /// Likewise the bytes that those values have read from containers.
  private long heldBytes;

  private long chargedBytes;

  Selection(Node root, LongConsumer charge) {
    this.root = root;
    this.charge = charge;
    workLeft = WORK_MIN + (long) PASSES * root.length();
  }

  private void spend(long work) {
    workLeft -= VISIT_WORK + work;
    if (workLeft < 0) {
      throw error("the JSON path takes too many steps on this document; simplify it");
    }
  }

  @Override
  public void checkCancelled() {
    spend(REGEX_WORK);
  }

  @Override
  public void chargeScratch(long bytes) {
    if (bytes > REGEX_BYTES_MAX) {
      throw error("the regular expression in the JSON path needs too much memory");
    }
  }

  List<Node> run(Node from, List<Step> steps) {
    List<Node> current = List.of(from);
    held++;
    heldBytes += bytes(current, 0);
    for (int i = 0; i < steps.size() && !current.isEmpty(); i++) {
      List<Node> next = new ArrayList<>();
      for (Node node : current) {
        apply(steps.get(i), node, found -> hold(next, found));
      }
      release(current);
      current = next;
    }
    return current;
  }

  private void hold(List<Node> list, Node node) {
    spend(0);
    if (++held > charged) {
      charged++;
      charge.accept(0);
    }
    list.add(node);
    heldBytes += bytes(list, list.size() - 1);
    if (heldBytes > chargedBytes) {
      charge.accept(heldBytes - chargedBytes + CHARGED_STEP);
      chargedBytes = heldBytes + CHARGED_STEP;
    }
  }

  /// Neighbors in a list often share their text.
  private static int bytes(List<Node> list, int index) {
    Node node = list.get(index);
    return node.place == null || (index > 0 && list.get(index - 1).text == node.text)
        ? 0
        : node.text.length;
  }

  private void release(List<Node> list) {
    held -= list.size();
    for (int i = 0; i < list.size(); i++) {
      heldBytes -= bytes(list, i);
    }
  }

  private void apply(Step step, Node node, Consumer<Node> out) {
    switch (step) {
      case Step.Names(List<byte[]> names) -> {
        for (byte[] name : names) {
          found(node, node.member(name), out);
        }
      }
      case Step.Indexes(List<Long> indexes) -> {
        if (node.is(Kind.ARRAY)) {
          indexes.forEach(index -> found(node, node.child(position(index, node)), out));
        }
      }
      case Step.Slice(long from, long to, long stride) -> {
        if (node.is(Kind.ARRAY)) {
          long first = position(from, node);
          long end = position(to, node);
          long index = 0;
          for (Node each = node.first(); each != null && index < end; each = next(each), index++) {
            if (index >= first && (index - first) % stride == 0) {
              out.accept(each);
            }
          }
        }
      }
      case Step.All _ -> children(node, out);
      case Step.Descent _ -> {
        if (node.isContainer()) {
          out.accept(node);
          children(node, child -> apply(step, child, out));
        }
      }
      case Step.Filter(Condition condition) ->
          children(
              node,
              child -> {
                if (test(condition, child)) {
                  out.accept(child);
                }
              });
    }
  }

  private void found(Node parent, @Nullable Node child, Consumer<Node> out) {
    if (parent.container() != null) {
      spend(LOOKUP_WORK + (child == null ? 0L : child.text.length));
    } else {
      spend(child == null ? parent.length() : child.start - parent.start);
    }
    if (child != null) {
      out.accept(child);
    }
  }

  private @Nullable Node next(Node node) {
    spend((long) node.end() - node.memberStart + (node.itemPlace() == null ? 0 : ITEM_WORK));
    return node.next();
  }

  private void children(Node node, Consumer<Node> out) {
    for (Node each = node.first(); each != null; each = next(each)) {
      out.accept(each);
    }
  }

  /// As in Redis, an index before the start stands for the first element.
  private long position(long index, Node array) {
    spend(index < 0 && array.container() == null ? array.length() : 0);
    return index < 0 ? Math.max(0, array.size() + index) : index;
  }

  private boolean test(Condition condition, Node node) {
    spend(0);
    return switch (condition) {
      case Step.Any(List<Condition> all) -> has(true, all, node);
      case Step.Every(List<Condition> all) -> !has(false, all, node);
      case Step.Not(Condition inner) -> !test(inner, node);
      case Step.Exists(Term term) ->
          term instanceof Step.Literal(Node value)
              ? !value.is(Kind.BOOLEAN) || value.isTrue()
              : !values(term, node).isEmpty();
      case Step.Comparison(Term left, String operator, Term right) ->
          operator.equals("!=")
              ? !anyPair(values(left, node), "==", values(right, node))
              : anyPair(values(left, node), operator, values(right, node));
    };
  }

  private boolean has(boolean outcome, List<Condition> conditions, Node node) {
    for (Condition each : conditions) {
      if (test(each, node) == outcome) {
        return true;
      }
    }
    return false;
  }

  private List<Node> values(Term term, Node node) {
    return switch (term) {
      case Step.Literal(Node value) -> List.of(value);
      case Step.Query query when query.fromRoot() -> {
        List<Node> values = fromRoot.get(term);
        if (values == null) {
          values = run(root, query.steps());
          fromRoot.put(term, values);
        }
        yield values;
      }
      case Step.Query query -> {
        List<Node> values = run(node, query.steps());
        release(values);
        yield values;
      }
    };
  }

  private boolean anyPair(List<Node> lefts, String operator, List<Node> rights) {
    for (Node left : lefts) {
      for (Node right : rights) {
        spend((long) left.length() + right.length());
        if (compare(left, operator, right)) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean compare(Node left, String operator, Node right) {
    Kind kind = left.kind();
    if (operator.equals("=~")) {
      return kind == Kind.STRING && right.is(Kind.STRING) && matches(left, right);
    }
    int order;
    if (left.isLong() && right.isLong()) {
      order = Long.compare(left.longValue(), right.longValue());
    } else if (kind == Kind.INTEGER && right.is(Kind.INTEGER)) {
      order = new BigInteger(left.digits()).compareTo(new BigInteger(right.digits()));
    } else if (left.isNumeric() && right.isNumeric()) {
      order = Double.compare(left.doubleValue() + 0.0, right.doubleValue() + 0.0);
    } else if (kind != right.kind()) {
      return false;
    } else if (kind == Kind.STRING) {
      order = Arrays.compareUnsigned(left.content(), right.content());
    } else if (kind == Kind.BOOLEAN) {
      order = Boolean.compare(left.isTrue(), right.isTrue());
    } else {
      return operator.endsWith("=") && left.sameAs(right);
    }
    return order == 0 ? operator.endsWith("=") : operator.charAt(0) == (order < 0 ? '<' : '>');
  }

  /// As in Redis, a malformed pattern matches nothing.
  private boolean matches(Node text, Node pattern) {
    try {
      return Regex.compile(pattern.string(), Flags.DEFAULT, this).test(text.string(), this);
    } catch (SqlException e) {
      if (e.state() != SqlState.INVALID_REGULAR_EXPRESSION) {
        throw error("the regular expression in the JSON path is too complex");
      }
      spend(REGEX_WORK);
      return false;
    }
  }
}
