package io.miso.node.settings;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RequestSizesTest {
  private static final Config REFERENCE =
      ConfigFactory.parseResources("reference.conf").getConfig("miso");

  @ParameterizedTest
  @CsvSource({
    "'', 768, 16384, 17408",
    "'', 65536, 16384, 17408",
    "'', 256, 5120, 6144",
    "'', 32, 1024, 4096",
    "limits.value-bytes = 1 MiB, 768, 1024, 4096",
    "limits.value-bytes = 32 MiB, 256, 32768, 33792",
    "limits.request-bytes = 4 MiB, 768, 4091, 4096",
    "limits.request-bytes = 1026 KiB, 768, 1024, 1026",
    "limits.request-bytes = 64 MiB, 65536, 16384, 65536",
    "limits.request-bytes-in-flight = 8 MiB, 768, 4091, 4096",
    "replication.max-frame-bytes = 64 KiB, 768, 1024, 4096",
    "replication.max-frame-bytes = 8 MiB, 768, 4096, 5120"
  })
  void automaticSizes_adaptToTheHeapAndToExplicitSettings(
      String setting, long heapMib, long valueKib, long requestKib) {
    Config miso = ConfigFactory.parseString(setting).withFallback(REFERENCE);

    RequestSizes sizes = RequestSizes.read(
        miso,
        miso.getInt("limits.name-bytes"),
        miso.getBytes("replication.max-frame-bytes"),
        heapMib << 20);

    assertThat(sizes.value()).isEqualTo(valueKib << 10);
    assertThat(sizes.each()).isEqualTo(requestKib << 10);
  }
}
