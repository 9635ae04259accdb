package io.miso.node.endpoint;

import static io.miso.node.endpoint.ServedNode.EXPIRY;
import static io.miso.node.endpoint.ServedNode.OBJECTS;
import static io.miso.node.endpoint.ServedNode.PNCOUNTERS;
import static io.miso.node.endpoint.ServedNode.SETS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.miso.grpc.common.CRDTSetType;
import io.miso.grpc.common.CounterResponse;
import io.miso.grpc.common.SetGenericType;
import io.miso.grpc.node.v1.ExpireObjectRequest;
import io.miso.grpc.node.v1.ObjectAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The header {@code grpc-timeout}, to nodes of which the first operation waits, for a seed that accepts connections and says nothing. */
final class DeadlinesTest {
  private static final String OK = "0";
  private static final String INVALID_ARGUMENT = "3";
  private static final String DEADLINE_EXCEEDED = "4";

  @Test
  void callThatIsNotDoneInTime_isEndedByTheNode_andNeverApplied() throws Exception {
    try (SilentSeed seed = new SilentSeed();
        ServedNode node = seed.knownTo()) {
      WireRequests counter = node.newFunction();

      assertThat(status(node, PNCOUNTERS + "Add", counter.amount(5), "100m"))
          .isEqualTo(DEADLINE_EXCEEDED);
      assertThat(status(node, OBJECTS + "Remove", counter.delete(), "100m"))
          .isEqualTo(DEADLINE_EXCEEDED);
      assertThat(status(node, EXPIRY + "ExpireObject", expiry(counter), "100m"))
          .isEqualTo(DEADLINE_EXCEEDED);

      seed.hangUp();
      // Waits until the node has given the seed up, as the others would have.
      byte[] reply = node.call(PNCOUNTERS + "Add", counter.amount(1));
      assertThat(CounterResponse.parseFrom(reply).getValue()).isEqualTo(1);
    }
  }

  @Test
  void callThatIsDoneInTime_isApplied() throws Exception {
    try (SilentSeed seed = new SilentSeed();
        ServedNode node = seed.knownTo()) {
      WireRequests counter = node.newFunction();

      seed.hangUpAfter(Duration.ofMillis(500));
      assertThat(status(node, PNCOUNTERS + "Add", counter.amount(5), "50S")).isEqualTo(OK);
      assertThat(CounterResponse.parseFrom(node.call(PNCOUNTERS + "GetValue", counter.get()))
              .getValue())
          .isEqualTo(5);
      assertThat(status(node, PNCOUNTERS + "Add", counter.amount(5), "0m"))
          .isEqualTo(DEADLINE_EXCEEDED);
      assertThat(status(node, PNCOUNTERS + "Add", counter.amount(5), "5s"))
          .isEqualTo(INVALID_ARGUMENT);
      assertThat(CounterResponse.parseFrom(node.call(PNCOUNTERS + "GetValue", counter.get()))
              .getValue())
          .isEqualTo(5);
    }
  }

  @Test
  void callThatIsNotDoneInTime_givesBackTheBytesOfItsRequest() throws Exception {
    try (SilentSeed seed = new SilentSeed();
        ServedNode node =
            seed.knownTo("limits { request-bytes = 2 MiB, request-bytes-in-flight = 4 MiB }")) {
      WireRequests set = node.newFunction();
      String large = "x".repeat(900_000);
      for (int i = 0; i < 4; i++) {
        assertThat(status(node, SETS + "Add", element(set, large + i), "50m"))
            .isEqualTo(DEADLINE_EXCEEDED);
      }
      seed.hangUp();
      // Waits until the node has given the seed up.
      node.call(PNCOUNTERS + "Add", node.newFunction().amount(1));
      assertThat(status(node, SETS + "Add", element(set, large), "50S")).isEqualTo(OK);
    }
  }

  private static Message expiry(WireRequests object) {
    return ExpireObjectRequest.newBuilder()
        .setObject(
            ObjectAddress.newBuilder().setFunction(object.function().getServerlessFunctionName()))
        .setAfterMs(1)
        .build();
  }

  private static Message element(WireRequests set, String text) {
    return set.element(CRDTSetType.GSET, SetGenericType.STRING, text);
  }

  private static String status(ServedNode node, String method, Message request, String timeout)
      throws Exception {
    return RawCall.status(node.node(), method, request, timeout);
  }
}
