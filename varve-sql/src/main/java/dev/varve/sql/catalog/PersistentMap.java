package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// An immutable sorted map. It is an AVL tree in which a change copies one path and shares the
/// rest.
public final class PersistentMap<K extends Comparable<K>, V> {
  private static final class Node<K, V> {
    final K key;
    final V value;
    final @Nullable Node<K, V> left;
    final @Nullable Node<K, V> right;
    final int height;

    Node(K key, V value, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
      this.key = key;
      this.value = value;
      this.left = left;
      this.right = right;
      height = 1 + Math.max(height(left), height(right));
    }

    Node<K, V> over(@Nullable Node<K, V> newLeft, @Nullable Node<K, V> newRight) {
      return new Node<>(key, value, newLeft, newRight);
    }
  }

  private final @Nullable Node<K, V> root;

  /// Creates an empty map.
  public PersistentMap() {
    this(null);
  }

  private PersistentMap(@Nullable Node<K, V> root) {
    this.root = root;
  }

  boolean isEmpty() {
    return root == null;
  }

  /// Returns a key's value, or null.
  public @Nullable V get(K key) {
    for (Node<K, V> node = root; node != null; ) {
      int order = key.compareTo(node.key);
      if (order == 0) {
        return node.value;
      }
      node = order < 0 ? node.left : node.right;
    }
    return null;
  }

  /// Sets a key's value; null removes the key.
  public PersistentMap<K, V> with(K key, @Nullable V value) {
    return get(key) == value ? this : new PersistentMap<>(with(root, key, value));
  }

  /// Returns the values in key order.
  List<V> values() {
    List<V> values = new ArrayList<>();
    forEach((_, value) -> values.add(value));
    return values;
  }

  /// Passes the entries in key order.
  public void forEach(BiConsumer<K, V> action) {
    visit(root, action);
  }

  private void visit(@Nullable Node<K, V> node, BiConsumer<K, V> action) {
    for (; node != null; node = node.right) {
      visit(node.left, action);
      action.accept(node.key, node.value);
    }
  }

  private @Nullable Node<K, V> with(@Nullable Node<K, V> node, K key, @Nullable V value) {
    if (node == null) {
      return value == null ? null : new Node<>(key, value, null, null);
    }
    int order = key.compareTo(node.key);
    if (order != 0) {
      return order < 0
          ? balanced(node, with(node.left, key, value), node.right)
          : balanced(node, node.left, with(node.right, key, value));
    }
    if (value != null) {
      return new Node<>(key, value, node.left, node.right);
    }
    if (node.right == null) {
      return node.left;
    }
    Node<K, V> next = node.right;
    while (next.left != null) {
      next = next.left;
    }
    return balanced(next, node.left, with(node.right, next.key, null));
  }

  /// Puts a node's entry over two subtrees whose heights differ by at most two.
  private Node<K, V> balanced(
      Node<K, V> top, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
    if (left != null && left.height > height(right) + 1) {
      if (height(left.left) >= height(left.right)) {
        return left.over(left.left, top.over(left.right, right));
      }
      Node<K, V> middle = requireNonNull(left.right);
      return middle.over(left.over(left.left, middle.left), top.over(middle.right, right));
    }
    if (right != null && right.height > height(left) + 1) {
      if (height(right.right) >= height(right.left)) {
        return right.over(top.over(left, right.left), right.right);
      }
      Node<K, V> middle = requireNonNull(right.left);
      return middle.over(top.over(left, middle.left), right.over(middle.right, right.right));
    }
    return top.over(left, right);
  }

  private static int height(@Nullable Node<?, ?> node) {
    return node == null ? 0 : node.height;
  }
}
