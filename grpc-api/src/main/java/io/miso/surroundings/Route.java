package io.miso.surroundings;

import io.grpc.EquivalentAddressGroup;
import io.grpc.ManagedChannelBuilder;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A name resolver that connects a gRPC channel directly to the addresses of a node's host. By
 * default, gRPC rejects names that are invalid in a URI, such as Docker's names with {@code _},
 * sends the zone of an IPv6 address, and uses the JVM's proxy even for a nearby node.
 */
public final class Route extends NameResolver.Factory {
  private static final String SCHEME = "miso";

  /** The target for which to create the channel builder. */
  public static final String TARGET = SCHEME + ":///node";

  private final Address address;
  private final AtomicInteger skipped = new AtomicInteger();
  private volatile Optional<InetSocketAddress> preferred = Optional.empty();

  public Route(String host, int port) {
    this.address = new Address(host, port);
  }

  /**
   * Configures a channel to connect to a node.
   *
   * @param builder a builder for {@link #TARGET}
   */
  public static <T extends ManagedChannelBuilder<T>> T to(String host, int port, T builder) {
    new Route(host, port).configure(builder);
    return builder;
  }

  /** Makes a builder for {@link #TARGET} use this route. */
  @SuppressWarnings("deprecation") // the alternative is a process-wide registry
  public void configure(ManagedChannelBuilder<?> builder) {
    builder.nameResolverFactory(this);
  }

  /** Moves the host's first address to the end of later results, because it does not respond. */
  public void preferNextAddress() {
    skipped.incrementAndGet();
  }

  /** Returns the address that the channel tries first; empty until the name has been resolved. */
  public Optional<InetSocketAddress> preferredAddress() {
    return preferred;
  }

  @Override
  public NameResolver newNameResolver(URI target, NameResolver.Args args) {
    return new Resolver(args);
  }

  @Override
  public String getDefaultScheme() {
    return SCHEME;
  }

  private final class Resolver extends NameResolver {
    private final Args args;
    private Listener2 listener;
    private boolean isAsking;

    Resolver(Args args) {
      this.args = args;
    }

    @Override
    public String getServiceAuthority() {
      return address.authority();
    }

    @Override
    public void start(Listener2 told) {
      listener = told;
      refresh();
    }

    /**
     * Called by the channel, in its synchronization context, whenever a connection is lost or
     * fails.
     */
    @Override
    public void refresh() {
      if (!isAsking) {
        isAsking = true;
        args.getOffloadExecutor().execute(this::resolve);
      }
    }

    private void resolve() {
      try {
        List<InetAddress> hosts = Arrays.asList(InetAddress.getAllByName(address.host()));
        Collections.rotate(hosts, -skipped.get());
        preferred = Optional.of(new InetSocketAddress(hosts.get(0), address.port()));
        List<EquivalentAddressGroup> found = hosts.stream()
            .map(each -> new EquivalentAddressGroup(new InetSocketAddress(each, address.port())))
            .toList();
        ResolutionResult result = ResolutionResult.newBuilder()
            .setAddressesOrError(StatusOr.fromValue(found))
            .build();
        answer(() -> listener.onResult(result));
      } catch (UnknownHostException e) {
        answer(() -> listener.onError(Status.UNAVAILABLE
            .withDescription("the name '" + address.host() + "' does not resolve")
            .withCause(e)));
      }
    }

    private void answer(Runnable answer) {
      args.getSynchronizationContext().execute(() -> {
        isAsking = false;
        answer.run();
      });
    }

    @Override
    public void shutdown() {}
  }
}
