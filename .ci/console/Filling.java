import io.miso.sdk.*;
import java.io.*;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Functions that write what the console has to show: names that would do harm on a careless page, and many values. Prints a line once that is done. Then it adds one
 * to the counter "open" of the function "orders" for each line that it reads, and prints one.
 *
 * <p>{@code Filling VALUES HOST:PORT HOST:PORT}: how many, the node that is looked at, and one that runs "orders" too.
 */
public final class Filling {
  private static final List<String> HOSTILE = List.of(
      "<img src=x onerror=\"document.title='harmed'\">",
      "<script>document.title='harmed'</script>",
      "\"quoted\" & 'quoted'",
      "two\r\nlines",
      "\u202Eturned\u202C around",
      "\u05E9\u05DC\u05D5\u05DD 123",
      "=HYPERLINK(\"http://127.0.0.1/\")",
      " blank ",
      "x".repeat(256));

  private static final Duration PATIENCE = Duration.ofSeconds(60);

  public static void main(String[] args) throws IOException {
    String node = args[1];
    for (String name : HOSTILE) {
      in(name, node, object -> object.getPNCounter("n").add(1));
    }
    in("hostile", node, object -> HOSTILE.forEach(name -> object.getLWWRegister(name).assign(name)));
    in("many", node, object -> fill(object, Integer.parseInt(args[0])));
    in("orders", args[2], object -> object.getPNCounter("open").add(1));
    try (Miso miso = connect("orders", node)) {
      StatefulObject orders = miso.statefulObject();
      orders.getPNCounter("open").add(42);
      orders.getORSet("customers").add("Ada");
      orders.getEWFlag("accepting").assign(true);
      orders.getLWWRegister("latest").assign("Main Street 1");
      orders.getLWWRegister("large").assign("long ".repeat(10_000));
      orders.getSortedSet("best").put("<b>Ada</b>", 12.5);
      orders.getList("queue").pushBack("first in line");
      orders.getLog("events").append("opened");
      List.of("Ada", "Bo", "Cy").forEach(orders.getHyperLogLog("visitors")::add);
      System.out.println("filled");
      BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
      while (lines.readLine() != null) {
        System.out.println(orders.getPNCounter("open").add(1));
      }
    }
  }

  private static void fill(StatefulObject object, int values) {
    for (int from = 0; from < values; from += 1000) {
      CompletableFuture.allOf(IntStream.rangeClosed(from + 1, Math.min(values, from + 1000))
              .mapToObj(i -> object.getPNCounter("counter-" + i).addAsync(i).toCompletableFuture())
              .toArray(CompletableFuture[]::new))
          .join();
    }
  }

  private static void in(String function, String node, Consumer<StatefulObject> writing) {
    try (Miso miso = connect(function, node)) {
      writing.accept(miso.statefulObject());
    }
  }

  private static Miso connect(String function, String node) {
    int colon = node.lastIndexOf(':');
    return Miso.builder()
        .host(node.substring(0, colon))
        .port(Integer.parseInt(node.substring(colon + 1)))
        .function(function)
        .connectTimeout(PATIENCE)
        .callTimeout(PATIENCE)
        .connect();
  }
}
