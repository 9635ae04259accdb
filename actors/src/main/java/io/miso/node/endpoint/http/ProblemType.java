package io.miso.node.endpoint.http;

import java.util.Locale;

/** The kinds of error, each with its HTTP status. */
enum ProblemType {
  INVALID_REQUEST(400, "Invalid request"),
  UNAUTHENTICATED(401, "Missing or invalid token"),
  NOT_ALLOWED(403, "Not allowed"),
  NOT_FOUND(404, "Unknown route"),
  METHOD_NOT_ALLOWED(405, "Method not allowed"),
  REQUEST_TIMEOUT(408, "Request arrived too slowly"),
  WRONG_TYPE(409, "Name belongs to another type"),
  REJECTED(409, "Operation rejected"),
  OUT_OF_RANGE(409, "Number out of range"),
  INSUFFICIENT_RIGHTS(409, "Too few rights"),
  LIMIT_EXCEEDED(409, "Limit exceeded"),
  RESULT_TOO_LARGE(409, "Result too large"),
  IDEMPOTENCY_KEY_REUSED(409, "Idempotency key used for another request"),
  CONDITION_FAILED(412, "Condition failed"),
  REQUEST_TOO_LARGE(413, "Request too large"),
  URI_TOO_LONG(414, "URI too long"),
  UNSUPPORTED_MEDIA_TYPE(415, "Unsupported media type"),
  BUSY(429, "Too many requests"),
  HEADERS_TOO_LARGE(431, "Headers too large"),
  INTERNAL(500, "Internal error"),
  UNAVAILABLE(503, "Node unavailable");

  private final int status;
  private final String title;

  ProblemType(int status, String title) {
    this.status = status;
    this.title = title;
  }

  int status() {
    return status;
  }

  String title() {
    return title;
  }

  String uri() {
    return "urn:miso:problem:" + name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
