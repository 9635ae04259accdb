package com.openfaas.function;

import com.openfaas.model.AbstractHandler;
import com.openfaas.model.IRequest;
import com.openfaas.model.IResponse;
import com.openfaas.model.Response;
import java.util.Map;

/** The handler that requests.mjs expects. */
public final class Handler extends AbstractHandler {

  @Override
  public IResponse Handle(IRequest request) {
    Response response = new Response();
    switch (request.getPathRaw()) {
      case "/throw" -> throw new IllegalStateException("as requested");
      case "/invalid-header" -> response.setHeader("X-Name", "two\r\nX-Injected: lines");
      case "/invalid-body" -> response = null;
      default -> {
        System.out.println("handled " + request.getPathRaw());
        Map<String, String> headers = request.getHeaders();
        response.setHeader("X-Name", headers.getOrDefault("x-name", "none"));
        response.setContentType("text/x-echo");
        String fields = String.join(
            "\",\"",
            request.getPathRaw(),
            request.getQuery().getOrDefault("name", ""),
            headers.getOrDefault("x-name", ""),
            headers.getOrDefault("x-forwarded-for", ""),
            request.getBody());
        response.setBody("[\"" + fields + "\"]");
      }
    }
    return response;
  }
}
