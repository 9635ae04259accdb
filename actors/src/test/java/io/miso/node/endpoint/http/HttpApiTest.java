package io.miso.node.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.LogId;
import io.miso.crdt.Value;
import io.miso.node.NodeCalls;
import io.miso.node.endpoint.http.HttpNode.Events;
import io.miso.node.endpoint.http.HttpNode.Reply;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The API of a node without tokens, over real connections. Each test uses its own function. */
final class HttpApiTest {
  @RegisterExtension
  static final HttpNode NODE = new HttpNode("""
      limits.value-bytes = 1 MiB
      limits.request-bytes = 2 MiB
      console.names = [edge.example]
      """);

  /** Posts each line's {@code path body}, and expects the response after its arrow. */
  private static void assertTranscript(String function, String transcript) {
    transcript.lines().forEach(line -> {
      String[] sides = line.split(" -> ", 2);
      String[] request = (sides[0] + " ").split(" ", 2);
      Reply reply = NODE.post(function + "/-/" + request[0], request[1].strip());
      assertThat(reply.body()).as(line).isEqualTo(sides[1]);
      assertThat(reply.status()).as(line).isEqualTo(200);
    });
  }

  private static void assertProblem(Reply reply, int status, String type, String detail) {
    assertThat(reply.body())
        .contains("'type':'urn:miso:problem:" + type + "'", "'status':" + status, detail);
    assertThat(reply.status()).isEqualTo(status);
    assertThat(reply.headers()).contains("Content-Type: application/problem+json");
  }

  @Test
  void countersFlagsAndRegisters_returnTheirResults() {
    assertTranscript("scalars", """
        PNCounter/n/add -> {'value':1}
        PNCounter/n/subtract {'amount':3} -> {'value':-2}
        GCounter/g/add {'amount':9223372036854775807} -> {'value':9223372036854775807}
        BoundedCounter/b/add {'amount':5} -> {'value':5}
        BoundedCounter/b/rights -> {'value':5}
        BoundedCounter/b/spread -> {'value':5}
        BoundedCounter/b/spreadContinuously -> {'value':5}
        BoundedCounter/b/stopSpreading -> {}
        EWFlag/f/enable -> {}
        EWFlag/f/get -> {'value':true}
        LWWRegister/r/get -> {'value':null}
        LWWRegister/r/assignIfAbsent {'value':'a'} -> {'value':true}
        LWWRegister/r/assignIfAbsent {'value':'b'} -> {'value':false}
        LWWRegister/r/get -> {'value':'a'}
        MVRegister/m/assign {'value':1.5} -> {}
        MVRegister/m/get -> {'value':[1.5]}
        MVRegister/m/delete -> {'value':true}
        """);
    assertProblem(
        NODE.post("scalars/-/BoundedCounter/b/subtract", "{'amount':6}"),
        409,
        "insufficient-rights",
        "'applied':false");
    assertProblem(
        NODE.post("scalars/-/BoundedCounter/b/transfer", "{'node':'absent'}"),
        409,
        "rejected",
        "absent");
  }

  @Test
  void documents_areEditedByPointer() {
    assertTranscript("edited", """
        Document/d/get -> {'value':null}
        Document/d/setDefault {'value':{'a':1}} -> {}
        Document/d/setDefault {'value':{'b':1}} -> {}
        Document/d/increment {'pointer':'/a','amount':2} -> {'value':3}
        Document/d/append {'pointer':'/list','element':'y'} -> {}
        Document/d/insert {'pointer':'/list','index':0,'element':'x'} -> {}
        Document/d/set {'pointer':'/b','value':null} -> {}
        Document/d/remove {'pointer':'/a'} -> {}
        Document/d/getAt {'pointer':'/list/1'} -> {'value':'y'}
        Document/d/get -> {'value':{'b':null,'list':['x','y']}}
        """);
    assertProblem(
        NODE.post("edited/-/Document/d/set", "{'pointer':'/no/such','value':1}"),
        409,
        "rejected",
        "/no");
  }

  @Test
  void documents_arePutAndPatched_atomically() {
    String path = "/v1/patched/-/Document/d";
    String jsonPatch = "Content-Type: application/json-patch+json";
    NODE.send("PUT", path, "{'a':1,'b':{'c':2}}", "Content-Type: application/json");
    NODE.send(
        "PATCH", path, "{'a':null,'b':{'d':3}}", "Content-Type: application/merge-patch+json");
    NODE.send("PATCH", path, "[{'op':'move','from':'/b/c','path':'/c'}]", jsonPatch);

    Reply failed = NODE.send(
        "PATCH",
        path,
        "[{'op':'remove','path':'/b'},{'op':'test','path':'/c','value':0}]",
        jsonPatch);

    assertProblem(failed, 409, "rejected", "'applied':false");
    assertThat(NODE.send("PATCH", path, "{}", "Content-Type: text/plain").status())
        .isEqualTo(415);
    assertThat(NODE.get("patched/-/Document/d").body()).isEqualTo("{'value':{'b':{'d':3},'c':2}}");
  }

  @Test
  void setsAndMaps_areWrittenAndScanned() {
    assertTranscript("sets", """
        ORSet/s/add {'element':'a'} -> {}
        ORSet/s/addIfAbsent {'element':'b'} -> {'value':true}
        ORSet/s/addIfAbsent {'element':'b'} -> {'value':false}
        ORSet/s/contains {'element':'b'} -> {'value':true}
        ORSet/s/scan {'limit':1} -> {'value':['a'],'next':{'from':'b'}}
        ORSet/s/scan {'limit':1,'reverse':true} -> {'value':['b'],'next':{'until':'b'}}
        ORSet/s/scan {'reverse':true,'until':'b'} -> {'value':['a'],'next':null}
        ORSet/s/pop -> {'value':'a'}
        ORSet/s/remove {'element':'b'} -> {}
        ORSet/s/pop -> {'value':null}
        PNCounter/m/add {'path':['milk'],'amount':2} -> {'value':2}
        LWWRegister/m/assign {'path':['to',7],'value':'x'} -> {}
        LWWRegister/m/get {'path':['to',7]} -> {'value':'x'}
        ORMap/m/scan -> {'value':['milk','to'],'next':null}
        ORMap/m/remove {'key':'to'} -> {}
        ORMap/m/size -> {'value':1}
        ORMap/m/get -> {'value':[{'key':'milk','type':'PNCounter','value':2}]}
        """);
  }

  @Test
  void orderedCollections_areWrittenAndScanned() {
    assertTranscript("ordered", """
        SortedSet/z/put {'member':'a','score':1.5} -> {'value':true}
        SortedSet/z/add {'member':'b','amount':3} -> {'value':3}
        SortedSet/z/rank {'member':'a','reverse':true} -> {'value':1}
        SortedSet/z/score {'member':'c'} -> {'value':null}
        SortedSet/z/scan {'limit':1} -> {'value':[{'member':'a','score':1.5,'rank':0}],'next':{'after':{'member':'a','score':1.5},'offset':0}}
        SortedSet/z/scan {'after':{'member':'a','score':1.5}} -> {'value':[{'member':'b','score':3,'rank':1}],'next':null}
        SortedSet/z/popMax -> {'value':{'member':'b','score':3,'rank':0}}
        SortedSet/z/remove {'member':'a'} -> {'value':true}
        List/l/pushBack {'element':'b'} -> {'value':1}
        List/l/pushFront {'element':'a'} -> {'value':2}
        List/l/scan {'limit':1} -> {'value':['a'],'next':{'offset':1}}
        List/l/popBack -> {'value':'b'}
        List/l/get -> {'value':['a'],'size':1,'more':false}
        HyperLogLog/h/add {'element':'a'} -> {}
        HyperLogLog/h/get -> {'value':1}
        """);
    List<String> ids = Stream.of("a", "b", "c")
        .map(
            each -> NODE.post("ordered/-/Log/g/append", "{'element':'" + each + "','maxLength':2}"))
        .map(reply -> reply.body().replaceAll("\\{'value':|}", ""))
        .toList();
    assertTranscript("ordered", """
        Log/g/scan {'limit':1} -> {'value':[{'id':%1$s,'element':'b'}],'next':{'after':%1$s}}
        Log/g/scan {'after':%1$s} -> {'value':[{'id':%2$s,'element':'c'}],'next':null}
        """.formatted(ids.get(1), ids.get(2)));
  }

  @Test
  void valuesThatJsonLacks_surviveARoundTrip() {
    String value =
        "[9007199254740993,{'base64':'AAEC'},{'number':'NaN'},{'object':{'base64':'text'}},null,'😀']";
    assertTranscript("values", """
        LWWRegister/r/assign {'value':%1$s} -> {}
        LWWRegister/r/get -> {'value':%1$s}
        LWWRegister/r/assign {'value':{'number':'9007199254740993'}} -> {}
        LWWRegister/r/get -> {'value':9007199254740993}
        """.formatted(value));
  }

  @Test
  void ttls_areSetReadAndRemoved() {
    assertTranscript("ttls", """
        PNCounter/n/add {'ttlMs':600000} -> {'value':1}
        PNCounter/n/persist -> {'value':true}
        PNCounter/n/ttl -> {'value':null,'timeMs':null}
        PNCounter/n/getAndRenew {'ttlMs':600000} -> {'value':1}
        PNCounter/m/add {'path':['k'],'ttlMs':600000} -> {'value':1}
        ORMap/m/ttl -> {'value':null,'timeMs':null}
        """);
    String tenMinutes = "\\{'value':(5\\d{5}|600000),'timeMs':\\d{13}}";
    assertThat(NODE.post("ttls/-/PNCounter/n/ttl", "").body()).matches(tenMinutes);
    assertThat(NODE.post("ttls/-/PNCounter/m/ttl", "{'path':['k']}").body()).matches(tenMinutes);
    assertTranscript("ttls", """
        expireAt {'timeMs':1} -> {'value':2}
        PNCounter/n/get -> {'value':0}
        """);
  }

  @Test
  void batch_isAppliedCompletelyOrNotAtAll() {
    String add = "{'type':'PNCounter','name':'n','op':'add','ttlMs':600000}";
    String report = "'complete':true,'acknowledged':[],'missing':[],'unreachable':[]";
    assertTranscript("batch", """
        batch {'operations':[%1$s,{'type':'PNCounter','name':'n','op':'get'}],'delivery':{}} -> {'results':[{'value':1},{'value':1}],'delivery':{'enough':true,%2$s}}
        PNCounter/n/add {'delivery':{'nodes':1}} -> {'value':2,'delivery':{'enough':false,%2$s}}
        sync -> {'enough':true,%2$s}
        """.formatted(add, report));

    Reply refused = NODE.post(
        "batch/-/batch",
        "{'operations':[" + add + ",{'type':'BoundedCounter','name':'b','op':'subtract'}]}");

    assertProblem(refused, 409, "insufficient-rights", "'field':'operations[1]'");
    assertThat(NODE.get("batch/-/PNCounter/n").body()).isEqualTo("{'value':2}");
  }

  @Test
  void scope_isChecked_beforeTheWrite() {
    Reply refused = NODE.post("scope/-/PNCounter/n/add", "{'delivery':{'scope':'cloud'}}");

    assertThat(refused.body()).contains("'field':'delivery.scope'", "one of site, parent, all");
    assertThat(NODE.post("scope/-/PNCounter/n/add", "{'delivery':{'scope':'parent'}}")
            .body())
        .contains("'value':1", "'complete':true");
    assertThat(NODE.post("scope/-/sync", "{'scope':'all'}").body()).contains("'complete':true");
  }

  @Test
  void namesAndObjects_areListedInPagesAndDeleted() {
    for (String path : List.of("-/List/a%2Fb/pushBack", "-/ORSet/c/add", "--/ORSet/c/add")) {
      NODE.post("lists/" + path, "{'element':'x'}");
    }

    String first = NODE.get("lists/-/names?limit=1").body();
    assertThat(first).startsWith("{'value':[{'name':'a/b','type':'List'}],'next':'");
    assertThat(NODE.get("lists/-/names?cursor=" + first.replaceAll(".*'next':'|'}", ""))
            .body())
        .isEqualTo("{'value':[{'name':'c','type':'ORSet'}],'next':null}");
    assertThat(NODE.get("lists/objects").body()).isEqualTo("{'value':['--','-'],'next':null}");
    for (String emptyName : List.of("", ".", "%2E", "..")) {
      assertThat(NODE.send("DELETE", "/v1/lists/-/names/" + emptyName, "").status())
          .isEqualTo(404);
    }
    assertThat(NODE.send("DELETE", "/v1/lists/-/names/c", "").body()).isEqualTo("{'value':true}");
    assertThat(NODE.send("DELETE", "/v1/lists/-/names", "").body()).isEqualTo("{'value':1}");
  }

  @Test
  void badRequests_getAClearErrorAndChangeNothing() {
    String add = "bad/-/PNCounter/n/add";
    String assign = "bad/-/LWWRegister/r/assign";
    String invalid = "invalid-request";
    NODE.post(add, "");

    assertProblem(NODE.post(add, "{'amount':"), 400, invalid, "is not valid JSON near line 1");
    assertProblem(NODE.post(add, "amount=5"), 400, invalid, "is not valid JSON");
    assertProblem(NODE.post(add, "{} {}"), 400, invalid, "more text after");
    assertProblem(NODE.post(add, "[]"), 400, invalid, "must be a JSON object");
    assertProblem(NODE.post(add, "{'amount':1,'amount':2}"), 400, invalid, "twice");
    assertProblem(NODE.post(add, "{'amount':'5'}"), 400, invalid, "amount: must be an integer");
    assertProblem(NODE.post(add, "{'amount':9223372036854775808}"), 400, invalid, "an integer");
    assertProblem(NODE.post(add, "{'ttl':5}"), 400, invalid, "unknown argument 'ttl'");
    assertProblem(NODE.post(add + "?amount=5", ""), 400, invalid, "in a JSON body");
    assertProblem(NODE.post(assign, ""), 400, invalid, "value: is required");
    assertProblem(NODE.post(assign, "{'value':'\\ud800'}"), 400, invalid, "invalid value");
    assertProblem(NODE.post(assign, "{'value':{'base64':'*'}}"), 400, invalid, "not valid base64");
    assertProblem(NODE.post(assign, "[".repeat(9_000)), 400, invalid, "nested too deeply");
    assertProblem(NODE.get("bad/-/GSet/" + "n".repeat(1_025)), 400, invalid, "name-bytes");
    assertProblem(NODE.post("bad/-/ORSet/n/add", "{'element':1}"), 409, "wrong-type", "PNCounter");
    assertProblem(NODE.post("bad/-/List/n/get", "{'path':[1]}"), 409, "rejected", "cannot hold");
    assertProblem(
        NODE.post(add, " ".repeat(2 << 20) + "{}"), 413, "request-too-large", "request-bytes");
    assertProblem(
        NODE.post(assign, "[" + "0,".repeat(JsonReader.MAX_VALUES) + "0]"),
        413,
        "request-too-large",
        "JSON values");
    assertProblem(
        NODE.post(add, "{}", "Content-Type: text/plain"), 415, "unsupported-media-type", "json");

    assertThat(NODE.get("bad/-/PNCounter/n").body()).isEqualTo("{'value':1}");
    assertThat(NODE.get("bad/-/LWWRegister/r").body()).isEqualTo("{'value':null}");
  }

  @Test
  void urlMustBeUtf8_andABodyMayHaveAByteOrderMark() {
    for (String path : List.of("text/M%FCller/PNCounter/n/add", "text/-/PNCounter/M%F6ller/add")) {
      assertProblem(NODE.post(path, ""), 400, "invalid-request", "is not valid UTF-8");
    }
    assertProblem(NODE.get("text/objects?prefix=%FC"), 400, "invalid-request", "not valid UTF-8");
    assertThat(NODE.get("text/objects").body()).isEqualTo("{'value':[],'next':null}");

    assertTranscript("text", "PNCounter/M%C3%BCller/add \uFEFF{'amount':2} -> {'value':2}");
  }

  @Test
  void logScan_keepsEntriesWithTheSameIdOnOnePage() throws Exception {
    CrdtKey log = new CrdtKey(ObjectKey.defaultOf("twins"), "l", CrdtType.LOG);
    List<Update.AppendCopies.Entry> entries = Stream.of(1, 1, 2)
        .map(ms -> new Update.AppendCopies.Entry(new LogId(ms, 0), Value.of(ms)))
        .toList();
    NodeCalls.result(NODE.node().operations().change(log, new Update.AppendCopies(entries)));

    assertTranscript("twins", """
        Log/l/scan {'limit':1} -> {'value':[{'id':'1-0','element':1},{'id':'1-0','element':1}],'next':{'after':'1-0'}}
        Log/l/scan {'limit':1,'after':'1-0'} -> {'value':[{'id':'2-0','element':2}],'next':null}
        """);
  }

  @Test
  void unknownRoutesAndMethods_getProblemDetails() {
    assertProblem(NODE.send("GET", "/", ""), 404, "not-found", "/v1/openapi.json");
    assertProblem(NODE.get("f/-/Counter/n"), 404, "not-found", "the types are");
    assertProblem(NODE.post("f/-/GCounter/n/subtract", ""), 404, "not-found", "its operations are");
    assertProblem(NODE.get("f/-/GSet/%zz"), 400, "invalid-request", "request-target");
    assertProblem(
        NODE.send("POST", "/miso.middleware.PNCounterService/Add", "{}"),
        415,
        "unsupported-media-type",
        "under /v1");
    for (String method : List.of("QUERY", "TRACE")) {
      assertProblem(NODE.send(method, "/v1/f/-/batch", "{}"), 405, "method-not-allowed", method);
    }
    Reply wrongMethod = NODE.get("f/-/GCounter/n/add");
    assertProblem(wrongMethod, 405, "method-not-allowed", "use POST");
    assertThat(wrongMethod.headers()).contains("Allow: POST");
  }

  @Test
  void openApiDocument_hasTheRoutesOfTheTable() {
    assertThat(NODE.get("openapi.json").body())
        .startsWith("{'openapi':'3.1.0'")
        .contains(
            "'/v1/{function}/{object}/PNCounter/{name}/add'",
            "'/v1/{function}/{object}/{type}/{name}/getAndRenew'",
            "'/v1/{function}/{object}/batch'");
  }

  @Test
  void idempotencyKey_appliesAWriteOncePerFunction() {
    String key = "Idempotency-Key: k";
    NODE.post("once/-/PNCounter/n/add", "", key);

    Reply repeated = NODE.post("once/-/PNCounter/n/add", "", key);

    assertThat(repeated.body()).isEqualTo("{'value':1}");
    assertThat(repeated.headers()).contains("Idempotency-Replayed: true");
    assertProblem(
        NODE.post("once/-/PNCounter/n/add", "{'amount':2}", key),
        409,
        "idempotency-key-reused",
        "new key");
    assertProblem(
        NODE.post("once/-/PNCounter/m/add", "", key), 409, "idempotency-key-reused", "new key");
    assertThat(NODE.post("other/-/PNCounter/n/add", "{'amount':2}", key).body())
        .isEqualTo("{'value':2}");
    assertThat(NODE.get("once/-/PNCounter/n").body()).isEqualTo("{'value':1}");
  }

  @Test
  void requestsOfWebPages_areRejected() {
    String form = "Content-Type: application/x-www-form-urlencoded";
    for (String header : List.of(
        "Origin: https://page.example",
        "Origin: null",
        "Sec-Fetch-Site: cross-site",
        "User-Agent: Mozilla/5.0 (X11; Linux x86_64) Firefox/140.0",
        "Host: rebound.example",
        "Host: localhost.rebound.example")) {
      assertProblem(
          NODE.post("web/-/PNCounter/n/add", "{}", form, header), 403, "not-allowed", "token");
      assertProblem(NODE.get("web/-/PNCounter/n", header), 403, "not-allowed", "token");
    }
    Reply preflight = NODE.send("OPTIONS", "/v1/web/-/batch", "", "Origin: https://page.example");
    Reply grpcWeb = NODE.send(
        "POST",
        "/miso.node.v1.NodeService/Status",
        "\0\0\0\0\0",
        "Content-Type: application/grpc-web+proto",
        "Host: rebound.example",
        "Origin: http://rebound.example");

    assertThat(preflight.headers()).contains(" 403 ").doesNotContainIgnoringCase("access-control");
    assertProblem(grpcWeb, 403, "not-allowed", "rebound.example");
    for (String header : List.of(
        "Host: [::1]:5001",
        "Host: Edge.example",
        "Sec-Fetch-Mode: cors", // sent by fetch in Node.js
        "User-Agent: Mozilla/5.0 (Windows NT 10.0) PowerShell/7.4.0")) {
      assertThat(NODE.get("web/-/PNCounter/n", header).body()).isEqualTo("{'value':0}");
    }
  }

  @Test
  void watch_startsWithTheEmptyValueAndFollowsChanges() throws IOException {
    String empty = "change {'name':'s','type':'ORSet','exists':false,'value':[]}";
    try (Events events = NODE.watch("watch/-/ORSet/s/watch")) {
      assertThat(events.next()).isEqualTo(empty);
      assertThat(events.next()).isEqualTo("ready {}");
      NODE.post("watch/-/ORSet/s/add", "{'element':'a'}");
      assertThat(events.next()).endsWith("'exists':true,'value':['a']}");
      NODE.send("DELETE", "/v1/watch/-/ORSet/s", "");
      assertThat(events.next()).isEqualTo(empty);
    }
  }

  @Test
  void watchOfALog_canOmitTheEntriesThatItHasSent() throws IOException {
    NODE.post("tail/-/Log/sales/append", "{'element':'tea'}");
    try (Events news = NODE.watch("tail/-/Log/sales/watch?newEntries=true");
        Events pages = NODE.watch("tail/-/Log/sales/watch")) {
      for (Events events : List.of(news, pages)) {
        assertThat(events.next()).contains("tea");
        assertThat(events.next()).isEqualTo("ready {}");
      }
      NODE.post("tail/-/Log/sales/append", "{'element':'jam'}");
      assertThat(news.next()).contains("jam", "'size':2", "'omitted':1").doesNotContain("tea");
      assertThat(pages.next()).contains("tea", "jam");
    }
  }

  @Test
  void watchOfAPrefix_replacesAValueThatIsTooLargeAndContinues() throws IOException {
    NODE.post("large/-/PNCounter/other/add", "");
    for (String letter : List.of("a", "b")) {
      NODE.post("large/-/GSet/x1/add", "{'element':'" + letter.repeat(600_000) + "'}");
    }
    try (Events events = NODE.watch("large/-/watch?prefix=x")) {
      assertThat(events.next()).contains("'name':'x1'", "result-too-large");
      assertThat(events.next()).isEqualTo("ready {}");
      NODE.post("large/-/List/x2/pushBack", "{'element':'a'}");
      assertThat(events.next()).contains("'name':'x2','type':'List','exists':true,'value':['a']");
    }
  }

  @Test
  void slowReader_skipsToTheLatestValue() throws IOException {
    int writes = 40;
    String padding = "x".repeat(500_000);
    try (Events events = NODE.watch("slow/-/LWWRegister/r/watch")) {
      events.next();
      for (int i = 1; i <= writes; i++) {
        NODE.post("slow/-/LWWRegister/r/assign", "{'value':'" + padding + i + "'}");
      }
      int received = 0;
      while (!events.next().endsWith("x" + writes + "'}")) {
        received++;
      }
      assertThat(received).isLessThan(writes / 2);
    }
  }
}
