package io.miso.bench.embedded;

import com.typesafe.config.ConfigFactory;
import io.miso.sdk.LWWRegister;
import io.miso.sdk.Miso;
import io.miso.sdk.embedded.EmbeddedMiso;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An embedded node with one Stateful Object per user. */
final class MisoProfiles implements Profiles {
  private final Miso miso;

  MisoProfiles(int port, int seedPort, Map<String, String> variables) {
    this.miso = EmbeddedMiso.builder()
        .function("bench")
        .environment(variables)
        .shutdownHook(false)
        .config(ConfigFactory.parseMap(Map.of(
            "miso.node-name",
            "bench-" + port,
            "miso.grpc.host",
            HOST,
            "miso.grpc.port",
            port,
            "miso.discovery.methods",
            List.of("config"),
            "miso.discovery.seeds",
            port == seedPort ? List.of() : List.of(HOST + ":" + seedPort))))
        .start();
  }

  @Override
  public boolean hasPeer() {
    Duration timeout = Duration.ofSeconds(1);
    miso.statefulObject().getPNCounter("started").add(1);
    return !miso.statefulObject().sync(timeout).acknowledged().isEmpty() && miso.awaitData(timeout);
  }

  @Override
  public @Nullable String get(String user) {
    return register(user).getValue().orElse(null);
  }

  @Override
  public void put(String user, String profile) {
    register(user).assign(profile);
  }

  private LWWRegister<String> register(String user) {
    return miso.statefulObject(user).getLWWRegister("profile");
  }
}
