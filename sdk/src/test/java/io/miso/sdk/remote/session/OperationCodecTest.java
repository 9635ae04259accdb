package io.miso.sdk.remote.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.session.v1.Operation;
import io.miso.sdk.Element;
import io.miso.sdk.binding.Condition;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.Op;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OperationCodecTest {
  private static final Element X = Element.of("x");
  private static final Op.Expire TTL = new Op.Expire(1, 0);

  @Test
  void eachOperation_hasAnEncodingOfItsOwn() {
    List<Op> all = List.of(
        new Op.Read(List.of(), new Op.What.Whole()),
        new Op.ReadRights(),
        new Op.Add(1),
        new Op.AddElement(X),
        new Op.RemoveElement(X),
        new Op.Assign(X),
        new Op.Enable(true),
        new Op.UpdateField(new Op.Field(X, CrdtKind.GCOUNTER), new Op.Add(1)),
        new Op.RemoveKey(X),
        new Op.Transfer("node", 1),
        new Op.Delete(),
        TTL,
        new Op.Lasting(new Op.Add(1), TTL),
        new Op.AddNewElement(X),
        new Op.AssignIfAbsent(X),
        new Op.ReadAndRenew(new Op.Read(List.of(), new Op.What.Whole()), TTL),
        new Op.Pop(true),
        new Op.SetScore(X, 1),
        new Op.AddScore(X, 1),
        new Op.Push(X, true),
        new Op.Append(X, 1),
        new Op.Spread(Op.Spread.Mode.ONCE),
        new Op.Require(new Condition.Primary()),
        new Op.ReadVersion(),
        new Op.Patch(X));

    assertThat(all).hasExactlyElementsOfTypes(Op.class.getPermittedSubclasses());
    assertThat(all)
        .map(op -> OperationCodec.encode(op).getKindCase())
        .doesNotHaveDuplicates()
        .doesNotContain(Operation.KindCase.KIND_NOT_SET);
  }

  @Test
  void eachRead_hasAnEncodingOfItsOwn() {
    List<Op.What> all = List.of(
        new Op.What.Whole(),
        new Op.What.Contains(X),
        new Op.What.End(),
        new Op.What.At(""),
        new Op.What.Count(),
        new Op.What.Slice(false, 0, 0, null, null, null),
        new Op.What.Member(X, false),
        new Op.What.Range(null, null, ""));

    assertThat(all).hasExactlyElementsOfTypes(Op.What.class.getPermittedSubclasses());
    assertThat(all)
        .map(what -> OperationCodec.encode(new Op.Read(List.of(), what)))
        .doesNotHaveDuplicates();
  }
}
