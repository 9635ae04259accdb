package io.miso.node;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleName;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleNameStartingWith;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.Random;
import java.util.Set;

/** Borders inside the node that no compiler draws. */
@AnalyzeClasses(
    packages = {"io.miso.node", "io.miso.crdt"},
    importOptions = ImportOption.DoNotIncludeTests.class)
final class ArchitectureTest {

  @ArchTest
  static final ArchRule packagesHaveNoCycles =
      slices().matching("io.miso.(**)").should().beFreeOfCycles();

  @ArchTest
  static final ArchRule dataTypesKnowNeitherActorsNorTheWire = noClasses()
      .that()
      .resideInAPackage("io.miso.crdt..")
      .should()
      .dependOnClassesThat()
      .resideInAnyPackage("akka..", "scala..", "com.google.protobuf..", "io.grpc..", "org.slf4j..");

  @ArchTest
  static final ArchRule httpAndGrpcStayAtTheEdge = noClasses()
      .that()
      .resideInAPackage("io.miso.node..")
      .and()
      .resideOutsideOfPackages("io.miso.node.transport..", "io.miso.node.endpoint..")
      .and(
          DescribedPredicate.not(simpleName("MisoNode").or(simpleNameStartingWith("NodeLauncher"))))
      .should()
      .dependOnClassesThat()
      .resideInAnyPackage("akka.http..", "akka.grpc..", "io.grpc..");

  /** An application's BOM chooses the version of grpc-java. ADR 0055 explains the exception. */
  @ArchTest
  static final ArchRule onlyThePeerTransportConfiguresNetty = noClasses()
      .that()
      .doNotHaveSimpleName("GrpcPeerTransport")
      .should()
      .dependOnClassesThat()
      .resideInAnyPackage("io.grpc.netty..", "io.grpc.internal..");

  /** Embedded nodes need neither. */
  @ArchTest
  static final ArchRule metricsAndTracesAreForWhoHasThem = noClasses()
      .that(DescribedPredicate.not(DescribedPredicate.describe(
          "measure or trace a node",
          type -> Set.of(
                  "NodeMetrics",
                  "NamingMeters",
                  "SiteMeters",
                  "FunctionMeters",
                  "TriggerMeters",
                  "FailoverSeries",
                  "NodeTracing")
              .contains(outermost(type).getSimpleName()))))
      .should()
      .dependOnClassesThat()
      .resideInAnyPackage("io.micrometer..", "io.opentelemetry..");

  @ArchTest
  static final ArchRule timeComesFromTheNodesClock = noClasses()
      .that(DescribedPredicate.not(DescribedPredicate.describe(
          "are the node's clock", type -> outermost(type).getSimpleName().equals("NodeClock"))))
      .and()
      .resideOutsideOfPackage("io.miso.node.mdns..")
      .should()
      .callMethod(System.class, "currentTimeMillis")
      .orShould()
      .callMethod(System.class, "nanoTime")
      .orShould()
      .callMethod(java.time.Instant.class, "now")
      .orShould()
      .callMethod(java.time.LocalDateTime.class, "now");

  @ArchTest
  static final ArchRule nobodySleeps = noClasses()
      .should()
      .callMethod(Thread.class, "sleep", long.class)
      .orShould()
      .callMethod(Thread.class, "sleep", long.class, int.class);

  @ArchTest
  static final ArchRule chanceIsHandedIn = noClasses()
      .that(DescribedPredicate.describe(
          "are no measurement, of which a simulated node has none",
          type -> !type.getName().startsWith(NodeMetrics.class.getName())))
      // MicroRaft takes only a Random, which gets a seed that was handed in.
      .and()
      .doNotHaveSimpleName("RaftMember")
      .should()
      .callConstructor(Random.class)
      .orShould()
      .callConstructor(Random.class, long.class)
      .orShould()
      .callMethod(Math.class, "random")
      .orShould()
      .callMethod(java.util.concurrent.ThreadLocalRandom.class, "current");

  @ArchTest
  static final ArchRule loggingIsSlf4j = noClasses()
      .that()
      .resideOutsideOfPackage("io.miso.node.mdns..")
      .should()
      .dependOnClassesThat()
      .resideInAPackage("java.util.logging..");

  @ArchTest
  static final ArchRule nothingIsInjectedIntoFields = noFields()
      .should()
      .beAnnotatedWith(DescribedPredicate.describe(
          "an annotation of injection",
          annotation -> annotation.getRawType().getSimpleName().equals("Inject")
              || annotation.getRawType().getSimpleName().equals("Autowired")));

  private static JavaClass outermost(JavaClass type) {
    return type.getEnclosingClass().map(ArchitectureTest::outermost).orElse(type);
  }
}
