package io.miso.node.endpoint.http;

import akka.event.LoggingAdapter;
import akka.http.DefaultParsingErrorHandler;
import akka.http.ParsingErrorHandler;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.Allow;
import akka.http.scaladsl.model.ErrorInfo;
import akka.http.scaladsl.model.StatusCode;
import akka.http.scaladsl.settings.ServerSettings;

/** Answers malformed HTTP/1 requests with problem details. Public because Akka HTTP creates it by name. */
public final class ParsingErrors extends ParsingErrorHandler {

  @Override
  public HttpResponse handle(
      StatusCode status, ErrorInfo error, LoggingAdapter log, ServerSettings settings) {
    // The default handler writes the log message.
    var unused = DefaultParsingErrorHandler.handle(status, error, log, settings);
    // TRACE, HEAD or CONNECT with a body. The path is unknown here, so name the usual method with a
    // body.
    if (error.summary().endsWith("must not have an entity")) {
      return new Problem(ProblemType.METHOD_NOT_ALLOWED, error.summary())
          .response()
          .addHeader(Allow.create(HttpMethods.POST));
    }
    ProblemType type = switch (status.intValue()) {
      case 413 -> ProblemType.REQUEST_TOO_LARGE;
      case 414 -> ProblemType.URI_TOO_LONG;
      case 431 -> ProblemType.HEADERS_TOO_LARGE;
      default -> ProblemType.INVALID_REQUEST;
    };
    return new Problem(type, error.summary()).response();
  }
}
