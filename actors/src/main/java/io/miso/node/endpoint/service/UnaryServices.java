package io.miso.node.endpoint.service;

import akka.actor.ActorSystem;
import akka.actor.ClassicActorSystemProvider;
import akka.grpc.ServiceDescription;
import akka.grpc.Trailers;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.japi.function.Function;
import akka.stream.Materializer;
import io.miso.crdt.CrdtType;
import io.miso.grpc.middleware.EWFlagService;
import io.miso.grpc.middleware.EWFlagServiceHandlerFactory;
import io.miso.grpc.middleware.GCounterService;
import io.miso.grpc.middleware.GCounterServiceHandlerFactory;
import io.miso.grpc.middleware.MVRegisterService;
import io.miso.grpc.middleware.MVRegisterServiceHandlerFactory;
import io.miso.grpc.middleware.ORMapService;
import io.miso.grpc.middleware.ORMapServiceHandlerFactory;
import io.miso.grpc.middleware.PNCounterService;
import io.miso.grpc.middleware.PNCounterServiceHandlerFactory;
import io.miso.grpc.middleware.SetService;
import io.miso.grpc.middleware.SetServiceHandlerFactory;
import io.miso.grpc.middleware.StatefulObjectService;
import io.miso.grpc.middleware.StatefulObjectServiceHandlerFactory;
import io.miso.grpc.node.v1.BackupService;
import io.miso.grpc.node.v1.BackupServiceHandlerFactory;
import io.miso.grpc.node.v1.CollectionService;
import io.miso.grpc.node.v1.CollectionServiceHandlerFactory;
import io.miso.grpc.node.v1.ExpiryService;
import io.miso.grpc.node.v1.ExpiryServiceHandlerFactory;
import io.miso.grpc.node.v1.NodeService;
import io.miso.grpc.node.v1.NodeServiceHandlerFactory;
import io.miso.grpc.overlay.discovery.function.OverlayFunctionDiscoveryService;
import io.miso.grpc.overlay.discovery.function.OverlayFunctionDiscoveryServiceHandlerFactory;
import io.miso.node.endpoint.call.Statuses;
import io.miso.node.function.FunctionView;
import io.miso.node.operation.NodeOperations;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import io.miso.node.storage.Storage;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Creates the handlers of all services in this package. */
public final class UnaryServices {
  private final Map<ServiceDescription, Function<HttpRequest, CompletionStage<HttpResponse>>>
      handlers = new LinkedHashMap<>();
  private final Materializer mat;

  private UnaryServices(Materializer mat) {
    this.mat = mat;
  }

  /** Returns the handlers by service description, in a mutable map. */
  public static Map<ServiceDescription, Function<HttpRequest, CompletionStage<HttpResponse>>> of(
      NodeSettings settings,
      NodeOperations operations,
      Supplier<NodeOperations> ofCaller,
      Supplier<FunctionView> view,
      Supplier<Optional<Storage>> storage,
      Materializer mat,
      LimitCounts limits) {
    Requests requests = new Requests(settings.limits(), limits);
    CrdtCalls crdts = new CrdtCalls(operations, requests);
    UnaryServices all = new UnaryServices(mat);
    all.add(
        PNCounterService.description,
        PNCounterServiceHandlerFactory::partial,
        new CounterEndpoint(crdts, requests, CrdtType.PNCOUNTER));
    all.add(
        GCounterService.description,
        GCounterServiceHandlerFactory::partial,
        new CounterEndpoint(crdts, requests, CrdtType.GCOUNTER));
    all.add(
        SetService.description,
        SetServiceHandlerFactory::partial,
        new ElementEndpoint(crdts, requests, requests::setType));
    all.add(
        MVRegisterService.description,
        MVRegisterServiceHandlerFactory::partial,
        new ElementEndpoint(crdts, requests, requests::registerType));
    all.add(
        EWFlagService.description,
        EWFlagServiceHandlerFactory::partial,
        new FlagEndpoint(crdts, requests));
    all.add(
        ORMapService.description,
        ORMapServiceHandlerFactory::partial,
        new MapEndpoint(crdts, requests));
    all.add(StatefulObjectService.description, StatefulObjectServiceHandlerFactory::partial, crdts);
    all.add(
        OverlayFunctionDiscoveryService.description,
        OverlayFunctionDiscoveryServiceHandlerFactory::partial,
        new FunctionEndpoint(operations, requests, view));
    all.add(
        NodeService.description,
        NodeServiceHandlerFactory::partial,
        new NodeEndpoint(operations, ofCaller, requests, settings.defaultSyncTimeout()));
    all.add(
        ExpiryService.description,
        ExpiryServiceHandlerFactory::partial,
        new ExpiryEndpoint(crdts, requests, ofCaller));
    all.add(
        CollectionService.description,
        CollectionServiceHandlerFactory::partial,
        new CollectionEndpoint(crdts, requests));
    all.add(
        BackupService.description,
        BackupServiceHandlerFactory::partial,
        new BackupEndpoint(storage, ofCaller, settings.connections().replyBytes(), mat));
    return all.handlers;
  }

  /** The signature of the generated handler factories. */
  private interface Factory<S> {
    Function<HttpRequest, CompletionStage<HttpResponse>> partial(
        S service,
        String prefix,
        Materializer mat,
        akka.japi.Function<ActorSystem, akka.japi.Function<Throwable, Trailers>> failures,
        ClassicActorSystemProvider system);
  }

  private <S> void add(ServiceDescription description, Factory<S> factory, S service) {
    handlers.put(
        description,
        factory.partial(service, description.name(), mat, Statuses::handler, mat.system()));
  }
}
