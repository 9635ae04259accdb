package io.miso.sdk.binding.proxy;

import io.miso.sdk.Element;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.Binding;
import io.miso.sdk.binding.Condition;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Asks the node for the values that the conditions of a batch will see. The node runs the batch's earlier writes, and discards them (docs/adr/0060-conditions.md).
 */
final class Preview {

  /** Returns the value to expect, given the stored one. */
  interface Translation extends Function<OpResult, Element> {}

  /** A comparison, with its index in the batch and in the preview. */
  private record Comparison(int inBatch, int inPreview, Translation translation) {}

  private Preview() {}

  /**
   * Returns the operations of a batch, with the expected values in their stored forms.
   *
   * @param translations by the index of their {@link Condition.Equal}
   */
  static CompletionStage<List<Binding.Part>> translate(
      Binding binding,
      String objectId,
      List<Binding.Part> parts,
      Map<Integer, Translation> translations) {
    Map<String, Integer> lastCompared = new HashMap<>();
    translations
        .keySet()
        .forEach(i -> lastCompared.merge(parts.get(i).crdt().name(), i, Math::max));
    List<Binding.Part> previewed = new ArrayList<>();
    List<Comparison> comparisons = new ArrayList<>();
    for (int i = 0; i < parts.size(); i++) {
      Binding.Part part = parts.get(i);
      Translation translation = translations.get(i);
      if (translation != null) {
        comparisons.add(new Comparison(i, previewed.size(), translation));
        previewed.add(requiring(part, new Condition.Preview(pathOf(part))));
      } else if (isWrite(part.op()) && i < lastCompared.getOrDefault(part.crdt().name(), -1)) {
        previewed.add(part);
      }
    }
    return binding.batch(objectId, previewed).exceptionally(Preview::unsent).thenApply(results -> {
      List<Binding.Part> translated = new ArrayList<>(parts);
      for (Comparison each : comparisons) {
        Binding.Part part = parts.get(each.inBatch());
        Element expected =
            each.translation().apply(results.get(each.inPreview()).told());
        translated.set(
            each.inBatch(), requiring(part, new Condition.Equal(pathOf(part), expected)));
      }
      return translated;
    });
  }

  private static boolean isWrite(Op op) {
    return op.changes() && !(op instanceof Op.Require);
  }

  private static List<Op.Field> pathOf(Binding.Part comparison) {
    return ((Condition.Equal) ((Op.Require) comparison.op()).condition()).path();
  }

  private static Binding.Part requiring(Binding.Part part, Condition condition) {
    return new Binding.Part(part.crdt(), new Op.Require(condition));
  }

  /** A node relays a preview like a write, but a lost one has applied nothing. */
  private static List<OpResult> unsent(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    throw new CompletionException(
        cause instanceof MisoException.Unconfirmed
            ? new MisoException.Unavailable(
                "the batch was not sent, because the values for its conditions could not be read; retry later",
                cause)
            : cause);
  }
}
