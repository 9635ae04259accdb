package io.miso.app.value;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.miso.node.settings.NodeSettings;
import io.miso.sdk.CrdtEntry;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.Miso;
import io.miso.sdk.ORMap;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.embedded.EmbeddedMiso;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** On a node without peers. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ValueLinesTest {
  private static final ElementType<Element> ANY = ElementType.ELEMENT;

  private Miso miso;
  private StatefulObject object;

  @BeforeAll
  void start() {
    miso = EmbeddedMiso.start(
        NodeSettings.from(ConfigFactory.parseMap(
                Map.of("miso.grpc.port", 0, "miso.discovery.methods", List.of("config")))
            .withFallback(ConfigFactory.load())),
        "f");
    object = miso.statefulObject();
  }

  @AfterAll
  void stop() {
    miso.close();
  }

  private List<String> shown(String name) {
    CrdtEntry entry = object.list().stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow();
    CrdtKind kind = ValueLines.kind(entry.type()).orElseThrow();
    return ValueLines.of(new TypedPlace<>(object, name, kind, name).read());
  }

  @Test
  void everyType_isShown() {
    object.getGCounter("GCOUNTER").add(1);
    object.getPNCounter("PNCOUNTER").subtract(2);
    object.getBoundedCounter("BOUNDED_COUNTER").add(3);
    object.getEWFlag("EW_FLAG").assign(true);
    object.getDWFlag("DW_FLAG").assign(true);
    object.getGSet("GSET").add("a");
    object.getORSet("OR_SET").add("b");
    object.getRWSet("RW_SET").add("c");
    object.getMVRegister("MV_REGISTER").assign("d");
    object.getLWWRegister("LWW_REGISTER").assign("e");
    object.getMaxRegister("MAX_REGISTER", ElementType.NUMBER).assign(7);
    object.getMinRegister("MIN_REGISTER", ElementType.NUMBER).assign(0.5);
    object.getORMap("OR_MAP").getPNCounter("milk").add(2);
    object.getSortedSet("SORTED_SET").put("ada", 1.5);
    object.getList("LIST").pushBack("f");
    String id = object.getLog("APPEND_LOG").append("g");
    object.getHyperLogLog("HYPER_LOG_LOG").add("h");
    object.getDocument("DOCUMENT", ElementType.NUMBER).set(9);
    List<List<String>> lines =
        List.of(CrdtKind.values()).stream().map(kind -> shown(kind.name())).toList();
    assertThat(lines)
        .containsExactly(
            List.of("d"),
            List.of("b"),
            List.of("a"),
            List.of("1"),
            List.of("-2"),
            List.of("true"),
            List.of("KEY   TYPE       VALUE", "milk  PNCounter  2"),
            List.of("true"),
            List.of("e"),
            List.of("7"),
            List.of("0.5"),
            List.of("c"),
            List.of("3"),
            List.of("SCORE  MEMBER", "1.5    ada"),
            List.of("f"),
            List.of("ID" + " ".repeat(id.length()) + "ELEMENT", id + "  g"),
            List.of("1"),
            List.of("9"));
  }

  @Test
  void setOfElementsOfAllKinds_isShown() {
    object.getORSet("mixed", ANY).add(Element.of(true));
    object.getORSet("mixed", ANY).add(Element.of("text"));
    object.getORSet("mixed", ANY).add(Element.ofArray(List.of(1, "x")));
    assertThat(shown("mixed")).containsExactly("[1,\"x\"]", "text", "true");
  }

  @Test
  void mapWithMapsInside_isShown_withWhateverItsKeysAre() {
    ORMap<Element> cart = object.getORMap("cart", ANY);
    cart.getPNCounter(Element.of("milk\u001b[2J")).add(0x7);
    cart.getGSet(Element.of(5), ANY).add(Element.of("a"));
    cart.getLWWRegister(Element.of(5), ANY).assign(Element.of("b"));
    cart.getORMap(Element.of("to")).getORMap("home").getEWFlag("paid").assign(true);
    assertThat(shown("cart"))
        .containsExactlyInAnyOrder(
            "KEY              TYPE         VALUE",
            "5                GSet         [\"a\"]",
            "5                LWWRegister  \"b\"",
            "\"milk\\u001b[2J\"  PNCounter    7",
            "to               ORMap        [{\"key\":\"home\",\"type\":\"ORMap\",\"value\":"
                + "[{\"key\":\"paid\",\"type\":\"EWFlag\",\"value\":true}]}]");
  }
}
