package io.miso.redis;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.time.Instant;
import java.util.Random;

@AnalyzeClasses(packages = "io.miso.redis", importOptions = DoNotIncludeTests.class)
final class ArchitectureTest {

  static {
    // The rules need only the names of other classes, and reading those takes most of the time.
    ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
  }

  @ArchTest
  static final ArchRule packagesHaveNoCycles =
      slices().matching("io.miso.redis.(**)").should().beFreeOfCycles();

  @ArchTest
  static final ArchRule commandsKnowNeitherTheServerNorItsSockets = noClasses()
      .that()
      .resideOutsideOfPackages(
          "io.miso.redis", "io.miso.redis.server", "io.miso.redis.net", "io.miso.redis.relay")
      .should()
      .dependOnClassesThat()
      .resideInAnyPackage(
          "io.miso.redis.server", "io.miso.redis.net", "java.net..", "java.nio.channels..");

  @ArchTest
  static final ArchRule theProtocolKnowsNoData = noClasses()
      .that()
      .resideInAPackage("io.miso.redis.resp")
      .should()
      .dependOnClassesThat()
      .resideInAnyPackage("io.miso.crdt..", "io.miso.node..");

  @ArchTest
  static final ArchRule nothingUsesFilesOrReflection = noClasses()
      .that()
      .resideOutsideOfPackages("io.miso.redis", "io.miso.redis.net")
      .should()
      .dependOnClassesThat()
      .resideInAnyPackage("java.nio.file..", "java.lang.reflect..");

  @ArchTest
  static final ArchRule timeComesFromTheNode_andNothingSleepsOrSeedsItself = noClasses()
      .should()
      .callMethod(System.class, "currentTimeMillis")
      .orShould()
      .callMethod(System.class, "nanoTime")
      .orShould()
      .callMethod(Instant.class, "now")
      .orShould()
      .callMethod(Thread.class, "sleep", long.class)
      .orShould()
      .callConstructor(Random.class);
}
