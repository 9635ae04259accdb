package io.miso.app.conformance;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.miso.app.conformance.Driver.Answer;
import io.miso.grpc.common.CRDTSetType;
import io.miso.grpc.common.ServerlessFunctionBaseInformation;
import io.miso.grpc.common.SetGenericType;
import io.miso.grpc.common.StatefulObjectBaseInformation;
import io.miso.grpc.middleware.MapClearValueRequest;
import io.miso.grpc.middleware.MapDeleteValueRequest;
import io.miso.grpc.middleware.MapGetKeysRequest;
import io.miso.grpc.middleware.MapGetValueRequest;
import io.miso.grpc.middleware.MapSetValueRequest;
import io.miso.grpc.middleware.MapValueResponse;
import io.miso.grpc.middleware.ORMapServiceGrpc;
import io.miso.grpc.middleware.ORMapServiceGrpc.ORMapServiceBlockingStub;
import io.miso.surroundings.Address;
import io.miso.surroundings.Route;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The legacy API's map from keys to names. The SDKs have a different map, so the runner calls the
 * node itself, and then checks how the SDK sees the result.
 */
record PublishedMap(
    ORMapServiceBlockingStub service,
    ServerlessFunctionBaseInformation function,
    StatefulObjectBaseInformation map) {
  /** The name that scenarios use instead of a type. */
  static final String TYPE = "ORMapService";

  private static final long DEADLINE_SECONDS = 30;

  static Answer ask(Address node, String function, Map<String, Object> command) {
    ManagedChannel channel = Route.to(
            node.host(), node.port(), NettyChannelBuilder.forTarget(Route.TARGET))
        .usePlaintext()
        .build();
    try {
      PublishedMap map = new PublishedMap(
          ORMapServiceGrpc.newBlockingStub(channel)
              .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS),
          ServerlessFunctionBaseInformation.newBuilder()
              .setServerlessFunctionName(function)
              .build(),
          StatefulObjectBaseInformation.newBuilder()
              .setStatefulObjectId(String.valueOf(command.get("object")))
              .setCrdtName(String.valueOf(command.get("name")))
              .build());
      return new Answer(map.answer(String.valueOf(command.get("do")), command.get("value")), null);
    } catch (StatusRuntimeException e) {
      return new Answer(
          null, Map.of("kind", e.getStatus().getCode().name(), "message", "" + e.getMessage()));
    } finally {
      channel.shutdownNow();
    }
  }

  private @Nullable Object answer(String verb, @Nullable Object value) {
    return switch (verb) {
      case "assign" -> set((Map<?, ?>) Objects.requireNonNull(value));
      case "get" ->
        named(service.get(MapGetValueRequest.newBuilder()
            .setStatefulObjectBase(map)
            .setFunctionBase(function)
            .setKeyString(String.valueOf(value))
            .build()));
      case "remove" ->
        service
            .remove(MapDeleteValueRequest.newBuilder()
                .setStatefulObjectBase(map)
                .setFunctionBase(function)
                .setKeyString(String.valueOf(value))
                .build())
            .getAcknowledged();
      case "keys" ->
        service
            .keys(MapGetKeysRequest.newBuilder()
                .setStatefulObjectBase(map)
                .setFunctionBase(function)
                .setKeyType(SetGenericType.STRING)
                .build())
            .getKeysString()
            .getValuesList();
      case "clear" ->
        service
            .clear(MapClearValueRequest.newBuilder()
                .setStatefulObjectBase(map)
                .setFunctionBase(function)
                .build())
            .getAcknowledged();
      default -> throw new IllegalArgumentException(TYPE + " does not support '" + verb + "'");
    };
  }

  /** Sets entries. Each member is a key, with the type and name of a CRDT as its value. */
  private @Nullable Object set(Map<?, ?> names) {
    @Nullable Object last = null;
    for (Map.Entry<?, ?> entry : names.entrySet()) {
      Map.Entry<?, ?> named =
          ((Map<?, ?>) entry.getValue()).entrySet().iterator().next();
      last = named(service.set(MapSetValueRequest.newBuilder()
          .setStatefulObjectBase(map)
          .setFunctionBase(function)
          .setReplicaId("conformance")
          .setKeyString(String.valueOf(entry.getKey()))
          .setValueCrdtType(
              CRDTSetType.valueOf(String.valueOf(named.getKey()).toUpperCase(Locale.ROOT)))
          .setValueCrdtName(String.valueOf(named.getValue()))
          .build()));
    }
    return last;
  }

  private static @Nullable Object named(MapValueResponse response) {
    return response.getHasValue() ? response.getValueCrdtName() : null;
  }
}
