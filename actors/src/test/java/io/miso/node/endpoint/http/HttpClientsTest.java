package io.miso.node.endpoint.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The habits of ordinary HTTP clients, proxies and monitors. */
final class HttpClientsTest {
  @RegisterExtension
  static final HttpNode NODE = new HttpNode("");

  private static final String VERSION_AND_HOST = " HTTP/1.1\r\nHost: localhost\r\n";

  @Test
  void postThatOffersAnUpgrade_keepsItsBody() throws Exception {
    String body = "{\"value\":\"" + "x".repeat(50_000) + "\"}";
    for (boolean expectsContinue : new boolean[] {false, true}) {
      String path = "f/-/LWWRegister/upgrade-" + expectsContinue;
      HttpRequest post = request("/v1/" + path + "/assign")
          .expectContinue(expectsContinue)
          .POST(BodyPublishers.ofString(body))
          .build();

      assertThat(HttpClient.newHttpClient().send(post, BodyHandlers.ofString()).statusCode())
          .isEqualTo(200);
      assertThat(NODE.get(path).body()).isEqualTo(body.replace('"', '\''));
    }
  }

  @ParameterizedTest
  @EnumSource
  void head_hasTheHeadersOfGet_andNoBody(HttpClient.Version version) throws Exception {
    HttpClient client = HttpClient.newBuilder().version(version).build();
    assertThat(send(client, "GET", "/").version()).isEqualTo(version);

    for (String path : new String[] {"/v1/f/-/PNCounter/head", "/v1/openapi.json", "/nothing"}) {
      HttpResponse<String> head = send(client, "HEAD", path);
      HttpResponse<String> get = send(client, "GET", path);

      assertThat(head.statusCode()).isEqualTo(get.statusCode());
      assertThat(head.headers().allValues("content-type"))
          .isEqualTo(get.headers().allValues("content-type"));
      assertThat(head.headers().allValues("content-length"))
          .isSubsetOf(get.headers().allValues("content-length"));
      assertThat(head.body()).isEmpty();
    }
    assertThat(send(client, "HEAD", "/v1/f/-/PNCounter/head/add").statusCode()).isEqualTo(405);
    assertThat(send(client, "HEAD", "/v1/f/-/watch").headers().allValues("content-type"))
        .containsExactly("text/event-stream");
    assertThat(send(client, "PUT", "/v1/f/-/watch").headers().allValues("allow"))
        .containsExactly("GET, HEAD");
  }

  @Test
  void watch_tellsProxiesNotToBuffer() throws IOException {
    try (HttpNode.Events watch = NODE.watch("f/-/PNCounter/proxied/watch")) {
      assertThat(watch.lines().lines().takeWhile(line -> !line.isEmpty()))
          .contains("X-Accel-Buffering: no");
    }
  }

  @Test
  void halfClose_getsTheResponsesOfAllPipelinedRequests() throws IOException {
    String add = "POST /v1/f/-/PNCounter/half/add" + VERSION_AND_HOST;

    String responses = halfClosed(add + "\r\n"
        + add + "Content-Length: 12\r\n\r\n{\"amount\":2}"
        + add + "Transfer-Encoding: chunked\r\n\r\nc\r\n{\"amount\":4}\r\n0\r\n\r\n");

    assertThat(responses).containsSubsequence("{\"value\":1}", "{\"value\":3}", "{\"value\":7}");
  }

  @Test
  void halfClose_getsResponsesThatExceedTheSocketBuffers() throws IOException {
    NODE.post("f/-/LWWRegister/large/assign", "{'value':'" + "#".repeat(500_000) + "'}");

    String responses =
        halfClosed(("GET /v1/f/-/LWWRegister/large" + VERSION_AND_HOST + "\r\n").repeat(12));

    assertThat(responses.chars().filter(each -> each == '#').count()).isEqualTo(6_000_000);
  }

  @Test
  void halfCloseInsideARequest_appliesNothing() throws IOException {
    String add = "POST /v1/f/-/PNCounter/cut/add" + VERSION_AND_HOST;

    assertThat(halfClosed(add)).doesNotStartWith("HTTP/1.1 200");
    assertThat(halfClosed(add + "Content-Length: 20\r\n\r\n{}")).doesNotStartWith("HTTP/1.1 200");
    assertThat(halfClosed(add + "Transfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n"))
        .doesNotStartWith("HTTP/1.1 200");
    assertThat(NODE.get("f/-/PNCounter/cut").body()).isEqualTo("{'value':0}");
  }

  @Test
  void halfClose_endsAWatch() throws IOException {
    try (HttpNode.Events watch = NODE.watch("f/empty/watch")) {
      assertThat(watch.next()).startsWith("ready");

      watch.socket().shutdownOutput();

      assertThat(watch.lines().lines()).noneMatch(line -> line.startsWith("event"));
    }
  }

  @Test
  void http10_needsNoHost() throws IOException {
    assertThat(halfClosed("GET /v1/f/-/PNCounter/old HTTP/1.0\r\n\r\n")).contains("{\"value\":0}");
  }

  private static HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + NODE.node().port() + path));
  }

  private static HttpResponse<String> send(HttpClient client, String method, String path)
      throws Exception {
    return client.send(
        request(path).method(method, BodyPublishers.noBody()).build(), BodyHandlers.ofString());
  }

  private static String halfClosed(String requests) throws IOException {
    try (Socket socket = new Socket()) {
      socket.setReceiveBufferSize(16 << 10);
      socket.setSoTimeout(60_000);
      socket.connect(
          new InetSocketAddress(InetAddress.getLoopbackAddress(), NODE.node().port()));
      socket.getOutputStream().write(requests.getBytes(UTF_8));
      socket.shutdownOutput();
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }
}
