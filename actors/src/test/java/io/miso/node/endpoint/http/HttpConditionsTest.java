package io.miso.node.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.node.v1.SetPrimaryRequest;
import io.miso.node.endpoint.http.HttpNode.Reply;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class HttpConditionsTest {
  @RegisterExtension
  static final HttpNode NODE = new HttpNode("node-name = only");

  private static String tag(Reply reply) {
    assertThat(reply.headers()).contains("ETag: ");
    return reply.headers().replaceAll("(?s).*ETag: (\\S+).*", "$1");
  }

  private static void assertProblem(Reply reply, int status, String field) {
    assertThat(reply.body())
        .contains("'status':" + status, "'field':'" + field + "'", "'applied':false");
  }

  @Test
  void ifMatch_appliesAWriteOnlyToTheVersionThatWasRead() {
    String url = "tags/-/LWWRegister/status";
    String absent = tag(NODE.get(url));
    Reply created = NODE.post(url + "/assign", "{'value':'open'}", "If-None-Match: *");
    String first = tag(NODE.get(url));
    assertThat(tag(created)).isEqualTo(first).isNotEqualTo(absent);
    assertProblem(
        NODE.post(url + "/assign", "{'value':'x'}", "If-None-Match: *"), 412, "If-None-Match");

    String second = tag(NODE.post(url + "/assign", "{'value':'open'}", "If-Match: " + first));
    assertProblem(
        NODE.post(url + "/assign", "{'value':'x'}", "If-Match: " + first), 412, "If-Match");
    assertProblem(NODE.send("DELETE", "/v1/" + url, "", "If-Match: " + first), 412, "If-Match");
    assertProblem(NODE.get(url, "If-Match: " + first), 412, "If-Match");
    assertThat(NODE.get(url, "If-None-Match: " + first).body()).isEqualTo("{'value':'open'}");
    Reply cached = NODE.get(url, "If-None-Match: " + first + ", W/" + second);
    assertThat(cached.status()).isEqualTo(304);
    assertThat(tag(cached)).isEqualTo(second);
    assertThat(tag(NODE.send("DELETE", "/v1/" + url, "", "If-Match: " + second.replace("\"", ""))))
        .isEqualTo(absent);
  }

  @Test
  void conditionThatARouteCannotTest_isNeverIgnored() {
    String add = "strict/-/PNCounter/n/add";
    for (String value : new String[] {"*", "xyz", "W/\"0\"", "\"0\", \"1\"", ""}) {
      assertProblem(NODE.post(add, "", "If-Match: " + value), 400, "If-Match");
    }
    assertProblem(NODE.post(add, "", "If-Match: abc"), 412, "If-Match");
    assertProblem(NODE.post(add, "", "If-Match: \"0\"", "If-Match: \"1\""), 400, "If-Match");
    assertProblem(NODE.post(add, "", "If-None-Match: \"0\""), 400, "If-None-Match");
    assertProblem(
        NODE.send("DELETE", "/v1/strict/-/names", "", "If-Match: \"0\""), 400, "If-Match");
    assertProblem(
        NODE.post(
            "strict/-/batch",
            "{'operations':[{'type':'PNCounter','name':'n','op':'add'}]}",
            "If-Match: \"0\""),
        400,
        "If-Match");
    assertProblem(
        NODE.post(add, "{'once':{'id':'" + "x".repeat(1_024) + "','ttlMs':1}}"), 400, "once.id");
    assertThat(NODE.get("strict/-/PNCounter/n").body()).isEqualTo("{'value':0}");

    assertThat(NODE.post(add, "", "Idempotency-Key: k").status()).isEqualTo(200);
    assertThat(NODE.post(add, "", "Idempotency-Key: k", "If-None-Match: *").body())
        .contains("idempotency-key-reused");
  }

  @Test
  void batch_namesTheConditionThatFailed() {
    String add = "{'type':'PNCounter','name':'m','path':['k'],'op':'add'}";
    String once = "{'once':{'id':'call','ttlMs':60000},'operations':[";
    String field = "{'type':'PNCounter','name':'m','path':['k'],'op':";

    assertProblem(
        NODE.post("batch/-/batch", once + add + "," + field + "'requireEqual','value':2}]}"),
        412,
        "operations[1]");
    Reply applied = NODE.post(
        "batch/-/batch", once + field + "'requireAbsent'}," + add + "," + field + "'version'}]}");
    String version = tag(NODE.get("batch/-/ORMap/m")).replace("\"", "'");
    assertThat(applied.body()).isEqualTo("{'results':[{},{'value':1},{'value':" + version + "}]}");
    assertProblem(NODE.post("batch/-/batch", once + add + "]}"), 412, "once");
    assertProblem(
        NODE.post("batch/-/PNCounter/n/add", "{'once':{'id':'call','ttlMs':1}}"), 412, "once");

    String unchanged =
        "{'operations':[" + field + "'requireUnchanged','version':" + version + "}," + add + "]}";
    assertThat(NODE.post("batch/-/batch", unchanged).body())
        .isEqualTo("{'results':[{},{'value':2}]}");
    assertProblem(NODE.post("batch/-/batch", unchanged), 412, "operations[0]");
  }

  @Test
  void lock_needsAPrimary_andGuardsWrites() {
    String lock = "locks/-/Lock/job/";
    String minute = "{'ttlMs':60000}";
    assertThat(NODE.post(lock + "acquire", minute).body())
        .contains("'status':409", "has no primary");
    NODE.node()
        .operations()
        .setPrimary(SetPrimaryRequest.newBuilder()
            .setFunction("locks")
            .setNode("only")
            .setForce(true)
            .build())
        .toCompletableFuture()
        .join();

    String lease = NODE.post(lock + "acquire", minute).body();
    String owner = lease.replaceAll(".*('owner':'[^']+').*", "$1");
    String guarded = "{'lease':{'lock':'job'," + owner + "}}";
    assertThat(NODE.post(lock + "acquire", minute).body()).isEqualTo("{'value':null}");
    assertThat(NODE.post(lock + "release", "{'owner':'other'}").body())
        .isEqualTo("{'value':false}");
    assertThat(NODE.post(lock + "renew", "{" + owner + ",'ttlMs':60000}").body())
        .isEqualTo("{'value':true}");
    assertThat(NODE.post("locks/-/PNCounter/n/add", guarded).body()).isEqualTo("{'value':1}");
    assertThat(NODE.post(lock + "release", "{" + owner + "}").body()).isEqualTo("{'value':true}");
    assertProblem(NODE.post("locks/-/PNCounter/n/add", guarded), 412, "lease");
    assertThat(token(NODE.post(lock + "acquire", minute).body())).isGreaterThan(token(lease));
  }

  private static long token(String lease) {
    return Long.parseLong(lease.replaceAll(".*'token':(\\d+)}}", "$1"));
  }
}
