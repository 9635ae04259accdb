package io.miso.node.endpoint;

import akka.NotUsed;
import akka.grpc.GrpcProtocol.GrpcProtocolReader;
import akka.grpc.GrpcProtocol.GrpcProtocolWriter;
import akka.grpc.ProtobufSerializer;
import akka.grpc.ServiceDescription;
import akka.grpc.internal.ServiceDescriptionImpl;
import akka.grpc.javadsl.GoogleProtobufSerializer;
import akka.grpc.javadsl.GrpcMarshalling;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.japi.function.Function;
import akka.stream.Materializer;
import akka.stream.javadsl.Source;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.health.v1.HealthProto;
import io.miso.node.endpoint.call.Statuses;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * The standard gRPC health service. It is written by hand, because no Akka gRPC handler is
 * generated for it.
 *
 * @param services the full names of the node's services
 */
record HealthEndpoint(Health health, Set<String> services, Materializer materializer)
    implements Function<HttpRequest, CompletionStage<HttpResponse>> {

  static final String NAME = HealthGrpc.SERVICE_NAME;

  static final ServiceDescription DESCRIPTION =
      new ServiceDescriptionImpl(NAME, HealthProto.getDescriptor());

  private static final ProtobufSerializer<HealthCheckRequest> REQUESTS =
      new GoogleProtobufSerializer<>(HealthCheckRequest.parser());
  private static final ProtobufSerializer<HealthCheckResponse> RESPONSES =
      new GoogleProtobufSerializer<>(HealthCheckResponse.parser());

  @Override
  public CompletionStage<HttpResponse> apply(HttpRequest request) {
    String path = request.getUri().path();
    String method = path.substring(path.lastIndexOf('/') + 1);
    return Statuses.negotiated(
        request,
        materializer.system(),
        (reader, writer) -> answered(request, method, reader, writer));
  }

  private CompletionStage<HttpResponse> answered(
      HttpRequest request, String method, GrpcProtocolReader reader, GrpcProtocolWriter writer) {
    return GrpcMarshalling.unmarshal(request.entity(), REQUESTS, materializer, reader)
        .thenApply(asked -> switch (method) {
          case "Check" ->
            GrpcMarshalling.marshal(
                check(asked.getService()),
                RESPONSES,
                writer,
                materializer.system(),
                Statuses::handler);
          case "Watch" ->
            GrpcMarshalling.marshalStream(
                watch(asked.getService()),
                RESPONSES,
                writer,
                materializer.system(),
                Statuses::handler);
          default ->
            throw Statuses.unimplemented(
                "this service has no method '" + method + "'; names are case-sensitive");
        });
  }

  private HealthCheckResponse check(String service) {
    if (!isKnown(service)) {
      throw Statuses.notFound("unknown service '" + service + "'");
    }
    return health.now();
  }

  /**
   * The protocol requires the stream for an unknown service to stay open, since it may appear
   * later.
   */
  private Source<HealthCheckResponse, NotUsed> watch(String service) {
    return isKnown(service)
        ? health.watch()
        : Source.single(Health.response(ServingStatus.SERVICE_UNKNOWN))
            .concat(health.watch().filter(any -> false));
  }

  /** The empty name stands for the node as a whole. */
  private boolean isKnown(String service) {
    return service.isEmpty() || services.contains(service);
  }
}
