package io.miso.app.console;

import akka.http.javadsl.model.AttributeKeys;
import akka.http.javadsl.model.Host;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.RemoteAddress;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.model.headers.Allow;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Console.Access;
import io.miso.node.settings.OwnHostNames;
import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which clients the console serves. A browser on the node's machine is a local client
 * whatever page it shows, so a foreign page must not be able to read data through it. To prevent
 * DNS rebinding, the requested host name must be one of this node's. To prevent cross-origin
 * requests, the browser's {@code Sec-Fetch-Site} header is checked.
 */
final class Callers {
  /** The {@code Sec-Fetch-Site} values of requests from the page itself or from the address bar. */
  private static final Set<String> OWN = Set.of("same-origin", "none");

  private final Access access;
  private final OwnHostNames names;

  Callers(NodeSettings settings) {
    access = settings.console().access();
    names = new OwnHostNames(settings);
  }

  /** Returns the rejection of a request, or empty if it is allowed. */
  Optional<HttpResponse> refusal(HttpRequest request) {
    if (access == Access.NONE) {
      return Optional.of(
          Answers.text(StatusCodes.NOT_FOUND, "the console is disabled (MISO_CONSOLE=none)"));
    }
    if (access == Access.MACHINE && !isFromThisMachine(request)) {
      return forbidden("""
          the console accepts only clients on the node's own machine
          from another machine: run ssh -L 8558:127.0.0.1:8558 MACHINE or kubectl port-forward, then open http://127.0.0.1:8558/console
          to allow every client that can reach this port: set MISO_CONSOLE=network""");
    }
    if (!isNameOfThisNode(request.getUri().getHost())) {
      return forbidden("""
          the host name in the URL is not allowed
          use an IP address of the node's machine, or add the name to MISO_CONSOLE_NAMES""");
    }
    if (request.getUri().path().startsWith("/console/") && !isOwnQuestion(request)) {
      return forbidden("cross-origin requests are not allowed");
    }
    return request.method().equals(HttpMethods.GET) || request.method().equals(HttpMethods.HEAD)
        ? Optional.empty()
        : Optional.of(Answers.text(
                StatusCodes.METHOD_NOT_ALLOWED, "the console is read-only; use GET or HEAD")
            .addHeader(Allow.create(HttpMethods.GET, HttpMethods.HEAD)));
  }

  private static Optional<HttpResponse> forbidden(String reason) {
    return Optional.of(Answers.text(StatusCodes.FORBIDDEN, reason));
  }

  private static boolean isFromThisMachine(HttpRequest request) {
    return request
        .getAttribute(AttributeKeys.remoteAddress)
        .flatMap(RemoteAddress::getAddress)
        .filter(InetAddress::isLoopbackAddress)
        .isPresent();
  }

  /** IP addresses are always allowed, because they cannot be rebound. */
  private boolean isNameOfThisNode(Host host) {
    return host.isIPv4() || host.isIPv6() || names.contains(host.address());
  }

  /**
   * Not applied to the page itself, which any link may open: no other page can read or frame it.
   */
  private static boolean isOwnQuestion(HttpRequest request) {
    return request
        .getHeader("Sec-Fetch-Site")
        .map(HttpHeader::value)
        .filter(from -> !OWN.contains(from))
        .isEmpty();
  }
}
