package io.miso.spring;

import io.miso.sdk.Miso;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportSelector;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.util.ClassUtils;

/**
 * Defines a {@link Miso} bean in the mode {@code miso.mode}, unless the application defines one.
 * Spring closes the bean after the web server has stopped, and after the beans that depend on it.
 */
@AutoConfiguration(before = ApplicationAvailabilityAutoConfiguration.class)
@ConditionalOnMissingBean(Miso.class)
@Import(MisoAutoConfiguration.ModeSelector.class)
public final class MisoAutoConfiguration {

  /** Unlike a pair of conditions, a selector fails on a misspelt mode. */
  record ModeSelector(Environment environment, ClassLoader loader) implements ImportSelector {
    @Override
    public String[] selectImports(AnnotationMetadata importer) {
      if (new ClientProperties(environment).mode() == ClientProperties.Mode.DAEMON) {
        return new String[] {DaemonConfiguration.class.getName()};
      }
      if (!ClassUtils.isPresent("io.miso.node.MisoNode", loader)) {
        throw new IllegalStateException(
            "miso.mode is embedded, but the class path has no node; add io.miso:miso-actors");
      }
      return new String[] {EmbeddedConfiguration.class.getName()};
    }
  }
}
