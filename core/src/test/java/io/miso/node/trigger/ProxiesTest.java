package io.miso.node.trigger;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.SeededCases;
import java.util.Map;
import org.apache.hc.core5.http.HttpHost;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProxiesTest {
  @ParameterizedTest
  @CsvSource({
    "'', localhost, true",
    "'', 127.0.0.2, true",
    "'', [::1], true",
    "'', a.test, false",
    "*, a.test, true",
    "'b.test, .SVC', a.svc, true",
    "*.a.test, b.a.test, true",
    "a.test, ba.test, false",
    "a.test:80, a.test, true",
    "a.test:81, a.test, false",
    "2001:db8::/32, [2001:db8::1], true",
    "'/,192.0.2.1/99,a/b', 192.0.2.1, false"
  })
  void noProxy_takesDomainsPortsAndNetworks(String rules, String host, boolean expected) {
    assertThat(isExempt(rules, host)).isEqualTo(expected);
  }

  @Test
  void network_hasTheAddressesWithItsPrefix() {
    SeededCases.forAll(ProxiesTest.class, "network_hasTheAddressesWithItsPrefix", random -> {
      int network = random.nextInt(256);
      int bit = random.nextInt(8);
      int prefix = 24 + random.nextInt(9);
      assertThat(isExempt("192.0.2." + network + "/" + prefix, "192.0.2." + (network ^ (1 << bit))))
          .isEqualTo(bit < 32 - prefix);
    });
  }

  private static boolean isExempt(String rules, String host) {
    return new Proxies(Map.of("NO_PROXY", rules)).isExempt(new HttpHost(host));
  }
}
