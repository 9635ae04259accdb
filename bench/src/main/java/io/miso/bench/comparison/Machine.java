package io.miso.bench.comparison;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A network namespace with two links: one to a switch, over which machines reach each other, and one to this process, which is never cut or slow. The experiment
 * has to run by {@code apart} of {@code bench/prepare}, so that all of it ends with the experiment.
 *
 * @param number from 1 to 250
 */
public record Machine(int number) {
  /** The port of a daemon on any machine. */
  public static final int PORT = 5001;

  // The columns of /proc/net/dev.
  private static final int RECEIVED_BYTES = 0;
  private static final int SENT_BYTES = 8;

  /** One whose link to the switch takes no time. */
  public static Machine create(int number) throws IOException, InterruptedException {
    Machine machine = bare(number);
    ip("link add wire%1$d type veth peer name lan%1$d".formatted(number));
    machine.plugIn();
    return machine;
  }

  /** Slows the way to the switch, where the kernel may have no netem: a round trip between two such machines takes so much longer, until what is answered is closed. */
  public MeasuredProcess slow(int roundTripMs) throws Exception {
    ip("link delete wire" + number);
    String wire =
        "exec dpipe vde_plug tap://wire%1$d = wirefilter -d %2$s = vde_plug tap://lan%1$d 2>&1"
            .formatted(number, roundTripMs / 4.0);
    MeasuredProcess filter = MeasuredProcess.start(
        "wirefilter", new ProcessBuilder("sh", "-c", wire), Pattern.compile("starting"));
    Wait.until("the wire has two ends", Duration.ofMillis(20), () -> {
      String links = MeasuredProcess.output(List.of("ip", "link"));
      return links.contains("wire" + number + ":") && links.contains("lan" + number + ":");
    });
    plugIn();
    return filter;
  }

  /** Connects this process's own network to the switch, so that it also reaches each machine at its {@link #address}. */
  public static void joinSwitch() throws IOException, InterruptedException {
    ip("""
        link add wire0 type veth peer name lan0
        link set wire0 master switch up
        address add 10.2.0.254/24 dev lan0
        link set lan0 up""");
  }

  private static Machine bare(int number) throws IOException, InterruptedException {
    ip("""
        netns add m%1$d
        -n m%1$d link set lo up
        link add near%1$d type veth peer name near netns m%1$d
        address add 10.1.%1$d.1/24 dev near%1$d
        link set near%1$d up
        -n m%1$d address add 10.1.%1$d.2/24 dev near
        -n m%1$d link set near up""".formatted(number));
    return new Machine(number);
  }

  /** Under the same hardware address on any wire, which other machines remember. */
  private void plugIn() throws IOException, InterruptedException {
    ip("""
        link set wire%1$d master switch up
        link set lan%1$d netns m%1$d
        -n m%1$d address add 10.2.0.%1$d/24 dev lan%1$d
        -n m%1$d link set lan%1$d address 02:00:00:00:00:%1$02x up""".formatted(number));
  }

  /** Where other machines reach it. */
  public String address() {
    return "10.2.0." + number;
  }

  /** Where this process reaches it. */
  public String nearAddress() {
    return "10.1." + number + ".2";
  }

  /** Returns the bytes that the machine has exchanged with other machines over its current link, with all headers. */
  public long bytes() throws IOException {
    String start = "wire" + number + ":";
    String[] fields = Files.readAllLines(Path.of("/proc/self/net/dev")).stream()
        .map(String::strip)
        .filter(line -> line.startsWith(start))
        .map(line -> line.substring(start.length()).strip().split(" +", -1))
        .findFirst()
        .orElseThrow(
            () -> new IOException("the kernel does not list the link of machine " + number));
    return Long.parseLong(fields[RECEIVED_BYTES]) + Long.parseLong(fields[SENT_BYTES]);
  }

  /** Cuts it off from other machines, or ends that. */
  public void cut(boolean isCut) throws IOException, InterruptedException {
    ip("link set wire" + number + (isCut ? " down" : " up"));
  }

  /** Like {@link #cut}, but the link stays up and loses all packets, so neither end gets a signal. */
  public void dropPackets(boolean drops) throws IOException, InterruptedException {
    ip("link set wire" + number + (drops ? " nomaster" : " master switch"));
  }

  /** A command that runs there. */
  public ProcessBuilder run(List<String> command) {
    return new ProcessBuilder(
        Stream.concat(Stream.of("ip", "netns", "exec", "m" + number), command.stream())
            .toList());
  }

  /** The variables of a node there, which joins the one that has the same port on the seed. */
  public Map<String, String> node(Machine seed, int port) {
    return Map.of(
        "MISO_NODE_NAME",
        "m" + number,
        "MISO_GRPC_HOST",
        "0.0.0.0",
        "MISO_GRPC_PORT",
        Integer.toString(port),
        "MISO_NODE_IP",
        address(),
        "MISO_OVERLAY_DISCOVERY_NODE_TYPE",
        "config",
        "MISO_SEEDS",
        equals(seed) ? "" : seed.address() + ":" + port);
  }

  private static void ip(String commands) throws IOException, InterruptedException {
    for (String command : commands.lines().toList()) {
      MeasuredProcess.output(List.of(("ip " + command).split(" ", -1)));
    }
  }
}
