package io.miso.crdt;

import java.util.AbstractList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted list without duplicates, in which access by position, search, insertion and removal take O(log n) time. It is a
 * weight-balanced tree with the parameters (3, 2) of Hirai and Yamamoto 2011.
 */
final class RankedTree<T> extends AbstractList<T> {

  private static final int MAX_IMBALANCE = 3;
  private static final int SINGLE_ROTATION = 2;

  private record Node<T>(
      @Nullable Node<T> left, T element, @Nullable Node<T> right, int size) {}

  private final Comparator<? super T> order;
  private final @Nullable Node<T> root;

  private RankedTree(Comparator<? super T> order, @Nullable Node<T> root) {
    this.order = order;
    this.root = root;
  }

  static <T> RankedTree<T> ofSorted(Comparator<? super T> order, List<T> sorted) {
    return new RankedTree<>(order, build(sorted, 0, sorted.size()));
  }

  private static <T> @Nullable Node<T> build(List<T> sorted, int from, int until) {
    if (from == until) {
      return null;
    }
    int middle = (from + until) >>> 1;
    return node(build(sorted, from, middle), sorted.get(middle), build(sorted, middle + 1, until));
  }

  @Override
  public int size() {
    return size(root);
  }

  @Override
  public T get(int index) {
    int rest = Objects.checkIndex(index, size());
    Node<T> node = Objects.requireNonNull(root);
    while (rest != size(node.left)) {
      if (rest < size(node.left)) {
        node = Objects.requireNonNull(node.left);
      } else {
        rest -= size(node.left) + 1;
        node = Objects.requireNonNull(node.right);
      }
    }
    return node.element;
  }

  /** Returns the number of elements that pass a test. The test must hold for a prefix of the list, and for no other element. */
  int countWhile(Predicate<? super T> test) {
    int count = 0;
    Node<T> node = root;
    while (node != null) {
      if (test.test(node.element)) {
        count += size(node.left) + 1;
        node = node.right;
      } else {
        node = node.left;
      }
    }
    return count;
  }

  /** Adds an element, or replaces the one that compares as equal. */
  RankedTree<T> plus(T element) {
    return new RankedTree<>(order, plus(root, element));
  }

  private Node<T> plus(@Nullable Node<T> node, T element) {
    if (node == null) {
      return new Node<>(null, element, null, 1);
    }
    int side = order.compare(element, node.element);
    if (side == 0) {
      return new Node<>(node.left, element, node.right, node.size);
    }
    return side < 0
        ? withLeft(node, plus(node.left, element))
        : withRight(node, plus(node.right, element));
  }

  /** Removes the element that compares as equal, if there is one. */
  RankedTree<T> minus(T element) {
    return new RankedTree<>(order, minus(root, element));
  }

  private @Nullable Node<T> minus(@Nullable Node<T> node, T element) {
    if (node == null) {
      return null;
    }
    int side = order.compare(element, node.element);
    if (side != 0) {
      return side < 0
          ? withLeft(node, minus(node.left, element))
          : withRight(node, minus(node.right, element));
    }
    if (node.left == null || node.right == null) {
      return node.left == null ? node.right : node.left;
    }
    Node<T> successor = node.right;
    while (successor.left != null) {
      successor = successor.left;
    }
    return balanced(node.left, successor.element, withoutFirst(node.right));
  }

  private static <T> @Nullable Node<T> withoutFirst(Node<T> node) {
    return node.left == null ? node.right : withLeft(node, withoutFirst(node.left));
  }

  /** Derives the other subtree's size from the parent, because reading that subtree would be a cache miss. */
  private static <T> Node<T> withLeft(Node<T> node, @Nullable Node<T> left) {
    int right = node.size - 1 - size(node.left);
    return isBalanced(size(left), right)
        ? new Node<>(left, node.element, node.right, size(left) + right + 1)
        : balanced(left, node.element, node.right);
  }

  private static <T> Node<T> withRight(Node<T> node, @Nullable Node<T> right) {
    int left = node.size - 1 - size(node.right);
    return isBalanced(left, size(right))
        ? new Node<>(node.left, node.element, right, left + size(right) + 1)
        : balanced(node.left, node.element, right);
  }

  private static boolean isBalanced(int left, int right) {
    return Math.max(left, right) + 1L <= MAX_IMBALANCE * (Math.min(left, right) + 1L);
  }

  /** Joins subtrees that are at most one insertion or removal away from balance. */
  private static <T> Node<T> balanced(@Nullable Node<T> left, T element, @Nullable Node<T> right) {
    if (isBalanced(size(left), size(right))) {
      return node(left, element, right);
    }
    if (size(right) > size(left)) {
      Node<T> heavy = Objects.requireNonNull(right);
      Node<T> inner = heavy.left;
      return inner == null || inner.size + 1L < SINGLE_ROTATION * (size(heavy.right) + 1L)
          ? node(node(left, element, inner), heavy.element, heavy.right)
          : node(
              node(left, element, inner.left),
              inner.element,
              node(inner.right, heavy.element, heavy.right));
    }
    Node<T> heavy = Objects.requireNonNull(left);
    Node<T> inner = heavy.right;
    return inner == null || inner.size + 1L < SINGLE_ROTATION * (size(heavy.left) + 1L)
        ? node(heavy.left, heavy.element, node(inner, element, right))
        : node(
            node(heavy.left, heavy.element, inner.left),
            inner.element,
            node(inner.right, element, right));
  }

  private static <T> Node<T> node(@Nullable Node<T> left, T element, @Nullable Node<T> right) {
    return new Node<>(left, element, right, size(left) + size(right) + 1);
  }

  private static int size(@Nullable Node<?> node) {
    return node == null ? 0 : node.size;
  }
}
