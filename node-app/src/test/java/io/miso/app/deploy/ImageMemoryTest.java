package io.miso.app.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The image starts Java without the launcher, so it repeats the settings that keep a node within the chart's memory limit. */
final class ImageMemoryTest {

  @ParameterizedTest
  @CsvSource({
    "MALLOC_ARENA_MAX, image/Dockerfile, ../dist/src/main/launcher/java.sh",
    "TrimNativeHeapInterval, image/assemble, ../dist/src/main/launcher/java.sh",
    "MaxRAMPercentage, image/assemble, helm/miso/values.yaml"
  })
  void image_hasTheSettingOfTheLauncherOrChart(String name, String image, String original)
      throws IOException {
    assertThat(setting(name, image)).isEqualTo(setting(name, original));
  }

  private static String setting(String name, String file) throws IOException {
    String code = Files.readAllLines(Manifests.directory().resolveSibling(file)).stream()
        .filter(line -> !line.strip().startsWith("#"))
        .collect(Collectors.joining("\n"));
    Matcher value = Pattern.compile(name + "=\\S*?(\\d+)").matcher(code);
    assertThat(value.find()).as("%s sets %s", file, name).isTrue();
    return value.group(1);
  }
}
