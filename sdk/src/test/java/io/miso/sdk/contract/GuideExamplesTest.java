package io.miso.sdk.contract;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.miso.node.MisoNode;
import io.miso.node.settings.NodeSettings;
import io.miso.sdk.BoundedCounter;
import io.miso.sdk.CrdtEntry;
import io.miso.sdk.DWFlag;
import io.miso.sdk.EWFlag;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.GCounter;
import io.miso.sdk.GSet;
import io.miso.sdk.LWWRegister;
import io.miso.sdk.MVRegister;
import io.miso.sdk.MapValue;
import io.miso.sdk.MaxRegister;
import io.miso.sdk.MinRegister;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import io.miso.sdk.ORMap;
import io.miso.sdk.ORSet;
import io.miso.sdk.PNCounter;
import io.miso.sdk.RWSet;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.SyncResult;
import io.miso.sdk.embedded.EmbeddedClient;
import io.miso.sdk.embedded.EmbeddedMiso;
import io.miso.sdk.jackson.JacksonElements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compiles and runs the Java examples of the manual. */
final class GuideExamplesTest {

  private static final Path MANUAL = Path.of("..", "docs");
  private static final Path SOURCES = Path.of("src/test/java/io/miso/sdk/contract");

  private static Miso miso;

  @BeforeAll
  static void startNode() {
    miso = EmbeddedMiso.start(settings(), "guide");
  }

  @AfterAll
  static void stopNode() {
    miso.close();
  }

  @ParameterizedTest
  @CsvSource({
    "../README.md, 1",
    "getting-started.md, 2",
    "sdk.md, 5",
    "sessions.md, 0",
    "expiry.md, 2",
    "embedding.md, 1",
    "crdts.md, 1",
    "concepts.md, 0"
  })
  void everyExampleOfAPage_isOneOfThese(String page, int minExamples) throws IOException {
    String source = squeezed(Files.readString(SOURCES.resolve("GuideExamplesTest.java"))
        + Files.readString(SOURCES.resolve("GuideCollectionExamplesTest.java"))
        + Files.readString(SOURCES.resolve("GuideTogetherExamplesTest.java"))
        + Files.readString(SOURCES.resolve("GuideTransactionExampleTest.java"))
        + Files.readString(Path.of("../examples/java/src/main/java/demo/Counting.java"))
        + Files.readString(Path.of("../examples/java/src/test/java/demo/CountingTest.java"))
        + Files.readString(
            Path.of("../testing/src/test/java/io/miso/testing/WorkedMergesTest.java"))
        + Files.readString(Path.of("../testing/src/test/java/com/example/VisitsTest.java")));
    List<String> examples = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL)
        .matcher(Files.readString(MANUAL.resolve(page)))
        .results()
        .map(example -> example.group(1))
        .toList();

    assertThat(examples).hasSizeGreaterThanOrEqualTo(minExamples);
    assertThat(examples).allSatisfy(example -> assertThat(source).contains(squeezed(example)));
  }

  /** Removes comments and whitespace, which may differ. */
  private static String squeezed(String code) {
    return code.replaceAll("(?<!\\S)//.*", "").replaceAll("\\s+", "");
  }

  /** Compiled alone: it needs the variables of a function. */
  @SuppressWarnings("UnusedVariable")
  static void tenLines() {
    try (Miso miso = Miso.connect()) {
      PNCounter sum = miso.statefulObject().getPNCounter("sum");
      sum.add(5);
      long value = sum.getValue();
    }
  }

  static long addToCart(Miso miso, String user, String item) {
    StatefulObject cart = miso.statefulObject("cart-" + user);
    cart.getORSet("items").add(item);
    return cart.getPNCounter("changes").add(1);
  }

  static Set<String> itemsInCart(Miso miso, String user) {
    return miso.statefulObject("cart-" + user)
        .getORSet("items", ElementType.STRING)
        .getValue();
  }

  @Test
  void functionOfTheReadme() {
    assertThat(addToCart(miso, "17", "milk")).isEqualTo(1);
    assertThat(itemsInCart(miso, "17")).containsOnly("milk");
  }

  @Test
  void building() {
    try (MisoNode daemon = MisoNode.start(settings())) {
      int port = daemon.port();
      // The first call of a JVM can take longer than the example's timeout.
      try (Miso first = Clients.of(port, "warm-up").connect()) {
        first.statefulObject().getPNCounter("sum").add(1);
      }
      Miso miso = Miso.builder()
          .host("127.0.0.1")
          .port(port)
          .function("orders")
          .callTimeout(Duration.ofSeconds(2))
          .build();
      try (miso) {
        assertThat(miso.function()).isEqualTo("orders");
        assertThat(miso.statefulObject().getPNCounter("sum").add(5)).isEqualTo(5);
      }
    }
  }

  @Test
  void embedded() {
    Config settings = ConfigFactory.parseString("miso.discovery.methods = [config]");
    try (EmbeddedClient miso =
        EmbeddedMiso.builder().function("orders").config(settings).start()) {
      miso.statefulObject().getPNCounter("sum").add(5);
    }
  }

  @Test
  void embeddedInAnActorSystem() {
    NodeSettings settings = settings();
    ActorSystem system = ActorSystem.create("orders");
    try (Miso miso = EmbeddedMiso.start(settings, system, "orders")) {
      miso.statefulObject().getPNCounter("sum").add(5);
    }
    system.terminate();
  }

  @Test
  void expiry() {
    StatefulObject object = miso.statefulObject("visitor-17");
    object.getORSet("cart").add("milk");

    long requests =
        object.withTtl(Duration.ofMinutes(1)).getPNCounter("requests/12:05").add(1);
    ORSet<String> cart = object.getORSet("cart");
    boolean exists = cart.expireAfter(Duration.ofMinutes(30));
    Optional<Instant> expiry = cart.expiresAt();
    cart.persist(); // it stays

    assertThat(requests).isEqualTo(1);
    assertThat(exists).isTrue();
    assertThat(expiry).isPresent();
    assertThat(cart.expiresAt()).isEmpty();
  }

  @Test
  void expiryOfAFieldOrOfItsMap() {
    StatefulObject object = miso.statefulObject("site-17");
    Duration ttl = Duration.ofMinutes(30);
    String address = "192.0.2.1";

    object.getORMap("visits").withTtl(ttl).getPNCounter(address).add(1);
    assertThat(object.getORMap("visits").getPNCounter(address).expiresAt()).isPresent();
    assertThat(object.getORMap("visits").expiresAt()).isEmpty();

    object.withTtl(ttl).getORMap("visits").getPNCounter(address).add(1);
    assertThat(object.getORMap("visits").expiresAt()).isPresent();
  }

  @Test
  void expiryUnderAKey() {
    StatefulObject object = miso.statefulObject("visitor-17");

    ORMap<String> visitors = object.getORMap("visitors");
    visitors
        .withTtl(Duration.ofMinutes(1))
        .getPNCounter("10.0.0.7")
        .add(1); // a minute from each visit on
    visitors.getPNCounter("10.0.0.8").add(1);
    visitors.getPNCounter("10.0.0.8").expireAfter(Duration.ofHours(1));

    assertThat(visitors.getPNCounter("10.0.0.7").expiresAt()).isPresent();
    assertThat(visitors.getPNCounter("10.0.0.8").expiresAt()).isPresent();
    assertThat(visitors.expiresAt()).isEmpty();
  }

  @Test
  void objects() {
    StatefulObject object = miso.statefulObject("order-17");
    object.getGCounter("views").add(1);
    List<CrdtEntry> entries = object.list();
    boolean existed = object.deleteCrdt("views");
    int deleted = object.delete();
    boolean isNew = object.registerServerlessFunction();
    SyncResult result = object.sync(Duration.ofSeconds(5));

    assertThat(entries).containsExactly(new CrdtEntry("views", "GCOUNTER"));
    assertThat(existed).isTrue();
    assertThat(deleted).isZero();
    assertThat(isNew).isFalse();
    assertThat(result.complete()).isTrue();
  }

  @Test
  void counters() {
    StatefulObject object = miso.statefulObject("counters");
    GCounter views = object.getGCounter("views");
    long viewCount = views.add(1);

    PNCounter stock = object.getPNCounter("stock");
    stock.add(10);
    long left = stock.subtract(3);

    assertThat(viewCount).isEqualTo(1);
    assertThat(left).isEqualTo(7);
  }

  @Test
  void sets() {
    StatefulObject object = miso.statefulObject("sets");
    GSet<String> visitors = object.getGSet("visitors");
    visitors.add("ann");
    Set<String> allVisitors = visitors.getValue();

    ORSet<String> tags = object.getORSet("tags");
    tags.add("new");
    tags.remove("new");
    boolean tagged = tags.contains("new");

    assertThat(allVisitors).containsExactly("ann");
    assertThat(tagged).isFalse();
  }

  @Test
  void registersAndFlags() {
    StatefulObject object = miso.statefulObject("registers");
    MVRegister<String> address = object.getMVRegister("address");
    address.assign("Main Street 1");
    Set<String> addresses = address.getValue(); // several where assignments were concurrent

    EWFlag open = object.getEWFlag("open");
    open.assign(true);
    boolean isOpen = open.getValue(); // false if never written

    assertThat(addresses).containsExactly("Main Street 1");
    assertThat(isOpen).isTrue();
  }

  @Test
  void boundedCounters() {
    StatefulObject object = miso.statefulObject("bounded");
    BoundedCounter seats = object.getBoundedCounter("seats"); // never below 0
    seats.add(100);
    try {
      seats.subtract(2);
    } catch (MisoException.InsufficientRights e) {
      // fewer are left, or they are with nodes that cannot be reached
    }
    long localRights = seats.getRights(); // of this node

    assertThat(seats.getValue()).isEqualTo(98);
    assertThat(localRights).isEqualTo(98);
  }

  @Test
  void removalWins() {
    StatefulObject object = miso.statefulObject("removal");
    RWSet<String> allowed = object.getRWSet("allowed"); // a removal wins
    allowed.add("ann");
    allowed.remove("ann");
    int size = allowed.size();

    DWFlag enabled = object.getDWFlag("enabled"); // false wins
    enabled.assign(true);

    assertThat(size).isZero();
    assertThat(enabled.getValue()).isTrue();
  }

  @Test
  void registersOfOneValue() {
    StatefulObject object = miso.statefulObject("one-value");
    LWWRegister<String> status = object.getLWWRegister("status"); // the latest by the clocks
    status.assign("shipped");
    Optional<String> currentStatus = status.getValue();

    MaxRegister<Number> highest = object.getMaxRegister("highest", ElementType.NUMBER);
    highest.assign(12);
    highest.assign(7); // changes nothing
    Optional<Number> maximum = highest.getValue();

    MinRegister<Number> lowest = object.getMinRegister("lowest", ElementType.NUMBER);
    lowest.assign(7);

    assertThat(currentStatus).contains("shipped");
    assertThat(maximum).contains(12L);
    assertThat(lowest.getValue()).contains(7L);
  }

  @Test
  void maps() {
    StatefulObject object = miso.statefulObject("maps");
    ORMap<String> cart = object.getORMap("cart");
    cart.getPNCounter("milk").add(2);
    cart.getORSet("notes").add("ring twice");
    cart.getORMap("address").getLWWRegister("street").assign("Main Street 1");
    long milk = cart.getPNCounter("milk").getValue();
    cart.remove("notes");
    Set<String> keys = cart.keys();
    MapValue<String> snapshot = cart.getValue(); // of one moment
    long milkInSnapshot = snapshot.getPNCounter("milk");

    assertThat(milk).isEqualTo(2);
    assertThat(milkInSnapshot).isEqualTo(2);
    assertThat(keys).containsExactly("address", "milk");
  }

  record Order(String id, long total) {}

  @Test
  void codecs() {
    StatefulObject object = miso.statefulObject("codecs");
    ElementType<Duration> duration = ElementType.of(
        value -> Element.of(value.toMillis()),
        element -> Duration.ofMillis(element.asNumber().longValue()));
    object.getGSet("waits", duration).add(Duration.ofSeconds(3));

    ORSet<Order> orders = object.getORSet("orders", JacksonElements.of(Order.class));
    orders.add(new Order("o-1", 12));
    Set<Order> all = orders.getValue();

    assertThat(object.getGSet("waits", duration).getValue()).containsExactly(Duration.ofSeconds(3));
    assertThat(all).containsExactly(new Order("o-1", 12));
  }

  @Test
  void elements() {
    StatefulObject object = miso.statefulObject("elements");
    ORSet<Number> sizes = object.getORSet("sizes", ElementType.NUMBER);
    sizes.add(5);
    sizes.add(5.0); // the same element
    GSet<Map<String, Object>> lines = object.getGSet("lines", ElementType.OBJECT);
    lines.add(Map.of("sku", "A-1", "count", 2));

    assertThat(sizes.getValue()).containsExactly(5L);
    assertThat(lines.getValue()).containsExactly(Map.of("sku", "A-1", "count", 2L));
  }

  static NodeSettings settings() {
    return TwoNodes.settings("guide", List.of());
  }
}
