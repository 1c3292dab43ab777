package dev.varve.sql.function.textsearch;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.type.Values;
import dev.varve.sql.type.WorkMeter;
import dev.varve.sql.type.textsearch.LegacyCrc;
import dev.varve.sql.type.textsearch.TsQuery;
import dev.varve.sql.type.textsearch.TsQuery.Node;
import dev.varve.sql.type.textsearch.TsQuery.Operation;
import dev.varve.sql.type.textsearch.TsQuery.Operator;
import dev.varve.sql.type.textsearch.TsQuery.Term;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `ts_rewrite`. Runs of `&` or `|` are flattened and sorted, so a target matches in any order.
public final class Rewriting {
  /// A node with any number of operands, the rightmost first.
  ///
  /// @param node supplies the term, or the operator and its distance
  /// @param substituted whether the tree has just been put in, and so is not searched
  private record Tree(Node node, List<Tree> operands, boolean substituted) {
    @Nullable Operator operator() {
      return node instanceof Operation it ? it.operator() : null;
    }

    boolean isCommutative() {
      return operator() == Operator.AND || operator() == Operator.OR;
    }
  }

  private final Tree target;
  private final @Nullable Tree substitute;

  private Rewriting(Tree target, @Nullable Tree substitute) {
    this.target = target;
    this.substitute = substitute;
  }

  /// Replaces each occurrence of the target in a query.
  public static TsQuery rewrite(TsQuery query, TsQuery target, TsQuery substitute) {
    Node root = query.root();
    Node wanted = target.root();
    Node replacement = substitute.root();
    if (root == null || wanted == null) {
      return query;
    }
    Tree result =
        new Rewriting(
                sorted(tree(wanted, false)), replacement == null ? null : tree(replacement, true))
            .replace(sorted(tree(root, false)));
    return new TsQuery(result == null ? null : node(result));
  }

  private static Tree tree(Node node, boolean substituted) {
    Tree tree = new Tree(node, new ArrayList<>(), substituted);
    if (node instanceof Operation it) {
      for (Node operand :
          it.operator() == Operator.NOT ? List.of(it.right()) : List.of(it.right(), it.left())) {
        Tree part = tree(operand, substituted);
        boolean flatten = !substituted && tree.isCommutative() && part.operator() == it.operator();
        WorkMeter.spend(part.operands.size());
        tree.operands.addAll(flatten ? part.operands : List.of(part));
      }
    }
    return tree;
  }

  private static Tree sorted(Tree tree) {
    List<Tree> operands = new ArrayList<>();
    for (Tree operand : tree.operands) {
      operands.add(sorted(operand));
    }
    if (tree.isCommutative()) {
      operands.sort(Rewriting::compare);
    }
    return new Tree(tree.node, operands, tree.substituted);
  }

  private static int compare(Tree a, Tree b) {
    WorkMeter.spend(WorkMeter.ITEM);
    if (a.node instanceof Term x && b.node instanceof Term y) {
      int order =
          Integer.compare(
              LegacyCrc.of(y.lexeme().getBytes(UTF_8)), LegacyCrc.of(x.lexeme().getBytes(UTF_8)));
      return order != 0 ? order : Values.compareText(x.lexeme(), y.lexeme());
    }
    if (!(a.node instanceof Operation x && b.node instanceof Operation y)) {
      return a.node instanceof Term ? 1 : -1;
    }
    int order = y.operator().compareTo(x.operator());
    order = order != 0 ? order : b.operands.size() - a.operands.size();
    for (int i = 0; order == 0 && i < a.operands.size(); i++) {
      order = compare(a.operands.get(i), b.operands.get(i));
    }
    return order != 0 ? order : y.distance() - x.distance();
  }

  /// Returns null if nothing is left of the tree.
  private @Nullable Tree replace(Tree tree) {
    if (tree.substituted) {
      return tree;
    }
    if (compare(tree, target) == 0) {
      return substitute;
    }
    List<Tree> operands = new ArrayList<>();
    for (Tree operand : withoutTarget(tree).operands) {
      Tree replaced = replace(operand);
      if (replaced != null) {
        operands.add(replaced);
      }
    }
    if (tree.operator() != null && operands.size() < (tree.operator() == Operator.NOT ? 1 : 2)) {
      return operands.isEmpty() ? null : operands.getFirst();
    }
    return new Tree(tree.node, operands, false);
  }

  /// Replaces the target's operands if they are among those of the same operator.
  private Tree withoutTarget(Tree tree) {
    if (!tree.isCommutative() || tree.operator() != target.operator()) {
      return tree;
    }
    List<Tree> rest = new ArrayList<>();
    int matched = 0;
    for (Tree operand : tree.operands) {
      if (matched < target.operands.size() && compare(operand, target.operands.get(matched)) == 0) {
        matched++;
      } else {
        rest.add(operand);
      }
    }
    if (substitute != null) {
      rest.add(substitute);
    }
    return matched < target.operands.size() ? tree : sorted(new Tree(tree.node, rest, false));
  }

  /// Joins the first two operands, and then the others from the last one back.
  private static Node node(Tree tree) {
    if (!(tree.node instanceof Operation it)) {
      Term term = (Term) tree.node;
      return new Term(term.lexeme(), term.weights(), term.prefix());
    }
    Node result = node(tree.operands.getFirst());
    for (int i = 1; i < tree.operands.size(); i++) {
      Tree next = tree.operands.get(i == 1 ? 1 : tree.operands.size() + 1 - i);
      result = Operation.of(it.operator(), it.distance(), node(next), result);
    }
    return it.operator() == Operator.NOT ? Operation.not(result) : result;
  }
}
