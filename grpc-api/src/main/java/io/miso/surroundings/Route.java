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
import java.util.List;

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

  private Route(Address address) {
    this.address = address;
  }

  /**
   * Configures a channel to connect to a node.
   *
   * @param builder a builder for {@link #TARGET}
   */
  @SuppressWarnings("deprecation") // the alternative is a process-wide registry
  public static <T extends ManagedChannelBuilder<T>> T to(String host, int port, T builder) {
    return builder.nameResolverFactory(new Route(new Address(host, port)));
  }

  @Override
  public NameResolver newNameResolver(URI target, NameResolver.Args args) {
    return new Resolver(address, args);
  }

  @Override
  public String getDefaultScheme() {
    return SCHEME;
  }

  private static final class Resolver extends NameResolver {
    private final Address address;
    private final Args args;
    private Listener2 listener;
    private boolean isAsking;

    Resolver(Address address, Args args) {
      this.address = address;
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
        List<EquivalentAddressGroup> found = Arrays.stream(InetAddress.getAllByName(address.host()))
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
