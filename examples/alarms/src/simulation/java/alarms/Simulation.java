package alarms;

import io.miso.app.daemon.LogOutput;
import io.miso.app.demo.LocalSites;
import io.miso.app.terminal.UserFailure;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Stands in for the machines, links and devices of a real fleet. It starts its nodes with the code
 * of {@code miso demo}, which is not part of the SDK.
 */
public record Simulation(LocalSites sites) implements Links {
  private static final String FUNCTION = "alarms";
  private static final List<String> SITES = List.of("Graz", "Vienna");
  private static final List<String> DEVICES = List.of("Boiler", "Pump");

  public static void main(String[] arguments) {
    LogOutput.forCommands();
    try {
      LocalSites.run(FUNCTION, SITES, sites -> new Simulation(sites).run());
    } catch (UserFailure e) {
      System.err.println("alarms: " + e.getMessage());
    } catch (RuntimeException e) {
      e.printStackTrace();
    }
    System.exit(1); // Only a signal ends a run without a failure.
  }

  private void run() {
    Map<String, Fleet> fleets = new TreeMap<>();
    fleets.put(LocalSites.CLOUD, connect(LocalSites.CLOUD));
    Map<String, Fleet> sensors = new TreeMap<>();
    for (String site : SITES) {
      Fleet fleet = connect(site);
      fleets.put(site, fleet);
      DEVICES.forEach(name -> sensors.put(fleet.register(site, name), fleet));
    }
    try {
      System.out.println("Open " + new Server(fleets, this).start() + " (Ctrl-C stops everything)");
      while (true) {
        sites.requireRunning();
        sensors.forEach(Simulation::measure);
        Thread.sleep(2000);
      }
    } catch (IOException | InterruptedException e) {
      throw new UserFailure("cannot serve the page: " + e, e);
    }
  }

  private Fleet connect(String site) {
    return new Fleet(Miso.builder()
        .environment(Map.of())
        .function(FUNCTION)
        .host(sites.node(site).host())
        .port(sites.node(site).port())
        .connectTimeout(Duration.ofSeconds(30))
        .connect());
  }

  /** Sends a report twice, like a device that has missed the response. */
  private static void measure(String id, Fleet fleet) {
    String reportId = UUID.randomUUID().toString();
    int temperature = ThreadLocalRandom.current().nextInt(55, 70);
    for (int attempt = 0; attempt < 2; attempt++) {
      try {
        fleet.report(id, reportId, temperature);
      } catch (MisoException.Unconfirmed | MisoException.Unavailable e) {
        System.err.println("a report of " + id + " failed: " + e.getMessage());
      }
    }
  }

  @Override
  public Map<String, Boolean> states() {
    Map<String, Boolean> states = new TreeMap<>();
    SITES.forEach(site -> states.put(site, sites.uplink(site).isOpen()));
    return states;
  }

  @Override
  public void set(String site, boolean isUp) {
    if (isUp) {
      sites.uplink(site).open();
    } else {
      sites.uplink(site).closeOff();
    }
  }
}
