package io.miso.sdk.remote.session;

import io.miso.grpc.session.v1.BatchResults;
import io.miso.grpc.session.v1.Delivered;
import io.miso.grpc.session.v1.Entry;
import io.miso.grpc.session.v1.Field;
import io.miso.grpc.session.v1.Items;
import io.miso.grpc.session.v1.Refusal;
import io.miso.grpc.session.v1.Result;
import io.miso.grpc.session.v1.Value;
import io.miso.sdk.Element;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.Binding;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.remote.session.Endings.ProtocolFault;
import java.util.List;

/** Decodes the results of single operations and of batches. */
public record OpResultCodec(Endings endings) {

  private static final OpResult DONE = new OpResult.Done();

  /**
   * Decodes a result.
   *
   * @param changes true if the operation may have changed something
   * @throws MisoException if the result is a refusal
   * @throws ProtocolFault if the result is empty
   */
  OpResult decode(Result result, boolean changes) {
    if (result.hasRefusal()) {
      throw endings.refused(result.getRefusal(), changes);
    }
    return value(result);
  }

  /** Decodes a value. A refusal is returned as a result instead of being thrown. */
  OpResult value(Result result) {
    return switch (result.getKindCase()) {
      case DONE -> DONE;
      case COUNT -> new OpResult.Count(result.getCount());
      case FLAG -> new OpResult.Flag(result.getFlag());
      case VALUES -> new OpResult.Values(elements(result.getValues().getElementsList()));
      case MAP ->
        new OpResult.Entries(
            result.getMap().getEntriesList().stream().map(this::entry).toList());
      case RANGE ->
        new OpResult.Range(
            elements(result.getRange().getElementsList()),
            result.getRange().hasNext() ? ElementCodec.decode(result.getRange().getNext()) : null,
            !result.getRange().getNoDisplacedTimes());
      case ITEMS -> items(result.getItems());
      case REFUSAL -> new OpResult.Refused(endings.refused(result.getRefusal(), false));
      case KIND_NOT_SET -> throw new ProtocolFault("an empty result");
    };
  }

  private static OpResult items(Items page) {
    List<OpResult.Item> items = page.getItemsList().stream()
        .map(item -> new OpResult.Item(
            ElementCodec.decode(item.getElement()), item.getScore(), item.getId(), item.getRank()))
        .toList();
    return new OpResult.Items(items, page.getMore(), page.getSize());
  }

  private static List<Element> elements(List<Value> values) {
    return values.stream().map(ElementCodec::decode).toList();
  }

  private OpResult.Entry entry(Entry entry) {
    return new OpResult.Entry(field(entry.getField()), value(entry.getValue()));
  }

  static Op.Field field(Field field) {
    return new Op.Field(ElementCodec.decode(field.getKey()), OperationCodec.kind(field.getType()));
  }

  /**
   * Decodes one result per operation of a batch.
   *
   * @throws MisoException if an operation was rejected, so that none was applied
   * @throws ProtocolFault if the number of results is wrong
   */
  public List<OpResult> decode(List<Binding.Part> parts, BatchResults told) {
    if (told.getResultsCount() != parts.size()) {
      throw new ProtocolFault("received " + told.getResultsCount() + " results for a batch of "
          + parts.size() + " operations");
    }
    if (isRefused(parts, told.getResultsList())) {
      throw refusal(parts, told.getResultsList());
    }
    return told.getResultsList().stream().map(this::value).toList();
  }

  /**
   * Returns the delivery report of a batch that was applied.
   *
   * @throws MisoException if the node has sent none
   */
  public Delivered report(BatchResults results) {
    if (!results.hasDelivered()) {
      throw endings.notReported();
    }
    if (results.getDelivered().hasRefusal()) {
      throw endings.notWaitedFor(results.getDelivered().getRefusal());
    }
    return results.getDelivered();
  }

  /**
   * Returns true if the batch was rejected. If one of several operations is rejected, the others
   * have the reason {@code BATCH}.
   */
  private static boolean isRefused(List<Binding.Part> parts, List<Result> results) {
    Refusal first = results.get(0).getRefusal();
    return results.size() == 1
        ? results.get(0).hasRefusal() && !isApplied(parts.get(0).op(), first)
        : results.stream().anyMatch(OpResultCodec::isForTheBatch);
  }

  private static boolean isForTheBatch(Result result) {
    return result.getRefusal().getReason() == Refusal.Reason.BATCH;
  }

  /** Returns true if the operation succeeded, and only its value could not be returned. */
  private static boolean isApplied(Op op, Refusal refusal) {
    boolean isAboutTheValue = refusal.getReason() == Refusal.Reason.OUT_OF_RANGE
        || refusal.getReason() == Refusal.Reason.TOO_LARGE;
    return refusal.getApplied() || (!op.changes() && isAboutTheValue);
  }

  private MisoException refusal(List<Binding.Part> parts, List<Result> results) {
    for (int i = 0; i < results.size(); i++) {
      Refusal refusal = results.get(i).getRefusal();
      if (!isForTheBatch(results.get(i))) {
        if (refusal.getReason() == Refusal.Reason.CONDITION
            && parts.get(i).op() instanceof Op.Require require) {
          return require.condition().failure(parts.get(i).crdt(), refusal.getMessage());
        }
        String message = parts.get(i).refusal(refusal.getMessage());
        return endings.refused(refusal.toBuilder().setMessage(message).build(), true);
      }
    }
    throw new ProtocolFault("a batch was rejected, but none of its operations was");
  }
}
