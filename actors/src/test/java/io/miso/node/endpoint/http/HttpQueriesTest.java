package io.miso.node.endpoint.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.endpoint.http.HttpNode.Events;
import io.miso.node.endpoint.http.HttpNode.Reply;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Each test has a function of its own. */
final class HttpQueriesTest {
  @RegisterExtension
  static final HttpNode NODE = new HttpNode("");

  @Test
  void query_filtersSortsAndContinues_andNamesItsIndex() {
    for (int n = 0; n < 5; n++) {
      put("find", "d" + n, "{'n':" + n + ",'tags':['t" + n % 2 + "']}");
    }
    put("find", "-", "{'tags':['t0']}");
    String query =
        "{'name':'s','filter':{'field':'/n','atLeast':1,'isNot':3},'order':['-/n'],'limit':2";

    String first = NODE.post("find/query", query + "}").body();
    assertThat(first)
        .startsWith("{'value':[{'object':'d4','value':{'n':4,'tags':['t0']}},{'object':'d2',")
        .contains("'index':[]");
    assertThat(NODE.post("find/createIndex", "{'name':'s','fields':['-/n']}").body())
        .startsWith("{'value':[{'fields':['-/n'],'ready':");
    assertThat(NODE.get("find/indexes?name=s").body()).contains("'ready':true");
    String cursor = first.replaceAll(".*'next':('[^']*').*", "$1");
    assertThat(NODE.post("find/query", query + ",'cursor':" + cursor + "}").body())
        .isEqualTo(
            "{'value':[{'object':'d1','value':{'n':1,'tags':['t1']}}],'next':null,'index':['-/n'],'examined':1}");
    assertThat(NODE.post("find/query", "{'name':'s','filter':{'field':'/n','exists':false}}")
            .body())
        .startsWith("{'value':[{'object':'-',");
    assertThat(NODE.post(
                "find/count",
                "{'name':'s','filter':{'or':[{'field':'/n','in':[1,null]},{'not':{'field':'/tags','contains':'t1'}}]}}")
            .body())
        .isEqualTo("{'value':5,'index':[]}");
    assertThat(NODE.post("find/dropIndex", "{'name':'s','fields':['-/n']}").body())
        .isEqualTo("{'value':[]}");
  }

  @Test
  void liveQuery_streamsWhatEntersChangesAndLeaves() throws IOException {
    put("live", "a", "{'on':true,'n':1}");
    String filter = URLEncoder.encode("{\"field\":\"/on\",\"is\":true}", UTF_8);
    try (Events events = NODE.watch("live/watch?name=s&filter=" + filter)) {
      assertThat(events.next())
          .isEqualTo("change {'object':'a','kind':'entered','value':{'n':1,'on':true}}");
      assertThat(events.next()).isEqualTo("ready {}");

      put("live", "a", "{'on':true,'n':2}");
      assertThat(events.next())
          .isEqualTo("change {'object':'a','kind':'changed','value':{'n':2,'on':true}}");
      put("live", "a", "{'on':false}");
      assertThat(events.next()).isEqualTo("change {'object':'a','kind':'left'}");
    }
  }

  @Test
  void invalidQuery_namesItsFault() {
    for (String filter : List.of(
        "{'field':'/n'}",
        "{'is':1}",
        "{'field':'n','is':1}",
        "{'field':'/n','equals':1}",
        "{'field':'/n','lessThan':null}",
        "{'field':'/n','startsWith':1}")) {
      Reply reply = NODE.post("bad/query", "{'name':'s','filter':" + filter + "}");
      assertThat(reply.status()).as(filter).isEqualTo(400);
      assertThat(reply.body()).contains("'field':'filter");
    }
    for (String wellFormed : List.of(
        "'filter':" + "{'not':".repeat(17) + "{}" + "}".repeat(17), "'order':['/n','-/n']")) {
      Reply reply = NODE.post("bad/query", "{'name':'s'," + wellFormed + "}");
      assertThat(reply.status()).as(wellFormed).isEqualTo(409);
      assertThat(reply.body())
          .contains("'field':" + wellFormed.substring(0, wellFormed.indexOf("':")));
    }
    assertThat(NODE.post("bad/query", "{'name':'s','cursor':'?'}").body())
        .contains("'field':'cursor'");
    assertThat(NODE.get("bad/watch?name=s&order=%5B").body()).contains("'field':'order'");
  }

  private static void put(String function, String object, String json) {
    String path = "/v1/" + function + "/" + object + "/Document/s";
    assertThat(NODE.send("PUT", path, json).status()).isEqualTo(200);
  }
}
