package io.miso.app.console;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCode;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.model.headers.RawHeader;
import io.miso.app.terminal.JsonLine;
import io.miso.node.MisoNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Builds the console's HTTP responses. */
public final class Answers {
  /**
   * The security headers of every response. They forbid foreign scripts and resources, framing,
   * cross-origin reads and caching.
   */
  private static final List<HttpHeader> PROTECTION = List.of(
      RawHeader.create(
          "Content-Security-Policy",
          "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self'; "
              + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'"),
      RawHeader.create("Cross-Origin-Resource-Policy", "same-origin"),
      RawHeader.create("X-Content-Type-Options", "nosniff"),
      RawHeader.create("X-Frame-Options", "DENY"),
      RawHeader.create("Referrer-Policy", "no-referrer"),
      RawHeader.create("Cache-Control", "no-store"));

  private Answers() {}

  static HttpResponse withProtection(HttpResponse answer) {
    return answer.addHeaders(PROTECTION);
  }

  /** Returns a plain-text response. */
  public static HttpResponse text(StatusCode status, String text) {
    return HttpResponse.create()
        .withStatus(status)
        .withEntity(ContentTypes.TEXT_PLAIN_UTF8, text + "\n");
  }

  /** @param members in the form that {@link JsonLine} accepts */
  static HttpResponse json(Map<String, ?> members) {
    return HttpResponse.create().withEntity(ContentTypes.APPLICATION_JSON, JsonLine.of(members));
  }

  /**
   * Returns the rejection of a request for operator-only data, or empty if it is allowed. The
   * rejection makes browsers prompt for the token as a password.
   */
  public static Optional<HttpResponse> refusalOfOperator(MisoNode node, HttpRequest request) {
    String authorization =
        request.getHeader("authorization").map(HttpHeader::value).orElse("");
    return node.refusalOfOperator(authorization)
        .map(reason -> text(
                StatusCodes.UNAUTHORIZED,
                reason
                    + "\nLog in with any user name and an operator token as the password. The token is in operator.token in the node's data directory; 'miso ca function' creates others.")
            .addHeader(RawHeader.create(
                "WWW-Authenticate", "Basic realm=\"operators of this node\", charset=\"UTF-8\"")));
  }
}
