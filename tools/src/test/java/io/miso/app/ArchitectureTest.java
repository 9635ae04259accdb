package io.miso.app;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.time.Instant;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/** The order of the Maven modules already keeps the SDK, the node and the data types from depending on these classes. */
@AnalyzeClasses(packages = "io.miso.app", importOptions = DoNotIncludeTests.class)
final class ArchitectureTest {

  static {
    // The rules need only the names of other classes, and reading those takes most of the time.
    ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
  }

  @ArchTest
  static final ArchRule packagesHaveNoCycles =
      slices().matching("io.miso.app.(*)..").should().beFreeOfCycles();

  @ArchTest
  static final ArchRule theDaemonDoesNotReachIntoTheNode = noClasses()
      .that()
      .resideInAPackage("io.miso.app..")
      .should()
      .dependOnClassesThat()
      .resideInAnyPackage(
          "io.miso.node.replication..",
          "io.miso.node.membership",
          "io.miso.node.engine.table..",
          "io.miso.node.state..",
          "io.miso.node.transport..",
          "io.miso.crdt..");

  @ArchTest
  static final ArchRule clocksSleepsAndRandomnessHaveTheirPlaces = noClasses()
      .that()
      .resideInAPackage("io.miso.app..")
      .and()
      .doNotHaveSimpleName("Stopwatch")
      .and()
      .doNotHaveSimpleName("Numbers")
      .should()
      .callMethod(System.class, "nanoTime")
      .orShould()
      .callMethod(System.class, "currentTimeMillis")
      .orShould()
      .callMethod(Instant.class, "now")
      .orShould()
      .callMethod(Thread.class, "sleep", long.class)
      .orShould()
      .dependOnClassesThat()
      .belongToAnyOf(
          LockSupport.class, Random.class, SplittableRandom.class, ThreadLocalRandom.class);
}
