package io.miso.app.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.app.Fleets;
import io.miso.app.doctor.NodeQuestion.Answer;
import io.miso.grpc.node.v1.SiteStatus;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SiteCheckTest {
  private static List<String> lines(List<Finding> findings) {
    return findings.stream().map(each -> each.line().replaceAll(" +", " ")).toList();
  }

  private static List<String> uplinks(Answer... answers) {
    Map<Address, Answer> byAddress = new LinkedHashMap<>();
    for (Answer answer : answers) {
      byAddress.put(new Address("hub-" + byAddress.size(), 5001), answer);
    }
    return lines(new UplinkCheck("miso", "shop").of(byAddress));
  }

  private static Answer nodeOf(String cluster, String site) {
    StatusResponse.Builder status = StatusResponse.newBuilder().setCluster(cluster);
    status.getSiteBuilder().setName(site);
    return new Answer.Told(status.build(), Optional.empty());
  }

  @Test
  void sitesThatAreOfflineOrBehind_areNamed_upToALimit() {
    assertThat(lines(SiteCheck.of(Fleets.cloud())))
        .satisfiesExactly(
            line -> assertThat(line).endsWith("1 offline, 1 behind, 298 online"),
            line -> assertThat(line).startsWith("WARNING sites 'shop-299' is offline for 1 min"),
            line -> assertThat(line).startsWith("WARNING sites 'shop-298' is behind"));

    SiteStatus.Builder outage = Fleets.cloud().toBuilder();
    outage.getChildrenBuilderList().forEach(shop -> shop.setOnline(false));
    assertThat(lines(SiteCheck.of(outage.build())))
        .hasSize(12)
        .last()
        .asString()
        .contains("offline or behind: 290");
  }

  @Test
  void missingUplink_isAFault_unlessAnotherNodeOfTheSiteHasOne() {
    assertThat(lines(SiteCheck.of(Fleets.offlineShop())))
        .singleElement()
        .asString()
        .startsWith("FAULT sites the parent site 'cloud' is offline")
        .contains("no uplink (hub-1:5001: connection refused)", "firewall");
    assertThat(SiteCheck.of(
            Fleets.offlineShop().toBuilder().setParent(Fleets.online("cloud")).build()))
        .extracting(Finding::level)
        .containsExactly(Finding.Level.OK, Finding.Level.WARNING);
  }

  @Test
  void uplinkWithoutAnyPrefix_isAFault() {
    SiteStatus shop = SiteStatus.newBuilder()
        .setParent(Fleets.online("cloud").clearReadable())
        .build();

    assertThat(lines(SiteCheck.of(shop)))
        .singleElement()
        .asString()
        .startsWith("FAULT")
        .contains("MISO_SITE_PREFIXES");
  }

  @ParameterizedTest
  @CsvSource({
    "not an SSL/TLS record: 4854, peer port",
    "UNAVAILABLE: Network closed for unknown reason, MISO_SECURITY_DIR",
    "it runs a release without sites, upgrade",
    "its certificate is for site a, same CA",
    "it reported: too many sites, the cause that it reported"
  })
  void advice_dependsOnWhyTheUplinkFailed(String fault, String advice) {
    SiteStatus shop = Fleets.offlineShop().toBuilder().setUplinkFault(fault).build();

    assertThat(SiteCheck.of(shop).get(0).advice()).contains(advice);
  }

  @Test
  void eachUplinkAddress_isChecked() {
    Answer silent = new Answer.Silent("Connection refused");

    assertThat(uplinks(silent)).singleElement().asString().startsWith("FAULT uplinks cannot");
    assertThat(uplinks(
            nodeOf("miso", "cloud"), silent, nodeOf("other", "cloud"), nodeOf("miso", "shop")))
        .satisfiesExactly(
            line -> assertThat(line).isEqualTo("OK uplinks hub-0:5001 responds"),
            line -> assertThat(line).startsWith("WARNING uplinks cannot connect to hub-1:5001"),
            line -> assertThat(line).startsWith("FAULT").contains("cluster 'other'"),
            line -> assertThat(line).startsWith("FAULT").contains("own site 'shop'"));
  }

  @Test
  void loopbackAddress_isFineForASiteOfOneNode() throws IOException {
    AddressCheck check = new AddressCheck(LocalNetwork.ofMachine(Map.of()), true);
    Address loopback = new Address("127.0.0.1", 5001);

    assertThat(check.of(loopback, false).level()).isEqualTo(Finding.Level.OK);
    assertThat(check.of(loopback, true).level()).isEqualTo(Finding.Level.FAULT);
  }
}
