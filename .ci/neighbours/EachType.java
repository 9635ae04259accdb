import io.miso.sdk.*;
import java.time.Duration;
import java.util.*;

/**
 * A function that writes a CRDT of each type, or prints them all, with the SDK in its class path, which may be older than the node. The node is at
 * MISO_HOST_IP and MISO_HOST_PORT.
 *
 * <p>{@code EachType write NAME}: NAME tells its additions from those of others. {@code EachType read}: one line for each CRDT, equal where the values are.
 */
public final class EachType {
  public static void main(String[] args) {
    Duration timeout = Duration.ofMinutes(1);
    try (Miso miso =
        Miso.builder().function("neighbours").connectTimeout(timeout).callTimeout(timeout).connect()) {
      if (args[0].equals("write")) {
        write(miso.statefulObject("all"), args[1]);
      } else {
        read(miso.statefulObject("all"))
            .forEach((name, value) -> System.out.println(name + " " + value));
      }
    }
  }

  private static void write(StatefulObject all, String who) {
    all.getGCounter("visits").add(1);
    all.getPNCounter("stock").add(5);
    all.getPNCounter("stock").subtract(2);
    all.getBoundedCounter("seats").add(10);
    all.getBoundedCounter("seats").subtract(3);
    all.getGSet("seen").add(who);
    all.getORSet("cart").add("shared");
    all.getORSet("cart").remove("shared");
    all.getORSet("cart").add(who);
    all.getRWSet("banned").add(who);
    all.getRWSet("banned").add("gone");
    all.getRWSet("banned").remove("gone");
    all.getMVRegister("motto").assign(who);
    all.getLWWRegister("latest").assign(who);
    all.getMaxRegister("last", ElementType.NUMBER).assign(who.hashCode());
    all.getMinRegister("first", ElementType.NUMBER).assign(who.hashCode());
    all.getEWFlag("open").assign(true);
    all.getDWFlag("healthy").assign(true);
    all.getSortedSet("scores").add(who, who.length());
    all.getList("queue").pushBack(who);
    all.getLog("events").append(who);
    all.getHyperLogLog("distinct").add(who);
    ORMap<String> map = all.getORMap("users");
    map.getPNCounter(who).add(7);
    map.getORSet("tags").add(who);
    map.getORMap("nested").getLWWRegister("by").assign(who);
    all.getPNCounter("deleted").add(1);
    all.deleteCrdt("deleted");
    all.lasting(Duration.ofHours(1)).getPNCounter("session").add(1);
    all.lasting(Duration.ofMillis(300)).getPNCounter("window").add(1);
    all.getPNCounter("late-ttl").add(1);
    all.getPNCounter("late-ttl").expireAfter(Duration.ofMillis(300));
    ORMap<String> visitors = all.getORMap("visitors");
    visitors.lasting(Duration.ofHours(1)).getPNCounter("session").add(1);
    visitors.lasting(Duration.ofMillis(300)).getPNCounter("window").add(1);
  }

  private static Map<String, Object> read(StatefulObject all) {
    Map<String, Object> values = new LinkedHashMap<>();
    values.put("visits", all.getGCounter("visits").getValue());
    values.put("stock", all.getPNCounter("stock").getValue());
    values.put("seats", all.getBoundedCounter("seats").getValue());
    values.put("seen", new TreeSet<>(all.getGSet("seen").getValue()));
    values.put("cart", new TreeSet<>(all.getORSet("cart").getValue()));
    values.put("banned", new TreeSet<>(all.getRWSet("banned").getValue()));
    values.put("motto", new TreeSet<>(all.getMVRegister("motto").getValue()));
    values.put("latest", all.getLWWRegister("latest").getValue());
    values.put("last", all.getMaxRegister("last", ElementType.NUMBER).getValue());
    values.put("first", all.getMinRegister("first", ElementType.NUMBER).getValue());
    values.put("open", all.getEWFlag("open").getValue());
    values.put("healthy", all.getDWFlag("healthy").getValue());
    values.put("scores", all.getSortedSet("scores").top(10));
    values.put("scores-size", all.getSortedSet("scores").size());
    values.put("queue", all.getList("queue").first(10));
    values.put("queue-size", all.getList("queue").size());
    values.put("events", all.getLog("events").latest(10));
    values.put("events-size", all.getLog("events").size());
    values.put("distinct-size", all.getHyperLogLog("distinct").count());
    MapValue<String> map = all.getORMap("users").getValue();
    Map<String, Object> users = new TreeMap<>();
    for (String who : all.getGSet("seen").getValue()) {
      users.put(who, map.getPNCounter(who));
    }
    values.put("users", users);
    values.put("tags", new TreeSet<>(map.getORSet("tags", ElementType.STRING)));
    values.put("nested", map.getORMap("nested", ElementType.STRING).getLWWRegister("by", ElementType.STRING));
    for (String name : List.of("session", "window", "late-ttl")) {
      values.put(name, all.getPNCounter(name).getValue());
      values.put(name + "-expiry", all.getPNCounter(name).expiresAt());
      values.put("field-" + name, all.getORMap("visitors").getPNCounter(name).getValue());
      values.put("field-" + name + "-expiry", all.getORMap("visitors").getPNCounter(name).expiresAt());
    }
    values.put("listed", new TreeSet<>(all.list().stream().map(CrdtEntry::name).toList()));
    return values;
  }
}
