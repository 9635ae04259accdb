package demo;

import io.miso.sdk.Miso;
import io.miso.sdk.PNCounter;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

@Singleton
public class Visits {
  @Inject Miso miso;

  void addRoutes(@Observes Router router) {
    router.post("/visits/:page").blockingHandler(request -> request.end(Long.toString(counter(request).add(1))));
    router.get("/visits/:page").blockingHandler(request -> request.end(Long.toString(counter(request).getValue())));
  }

  private PNCounter counter(RoutingContext request) {
    return miso.statefulObject(request.pathParam("page")).getPNCounter("visits");
  }
}
