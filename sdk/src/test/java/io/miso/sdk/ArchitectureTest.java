package io.miso.sdk;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@AnalyzeClasses(packages = "io.miso.sdk", importOptions = DoNotIncludeTests.class)
final class ArchitectureTest {

  static {
    // The rules need only the names of other classes, and reading those takes most of the time.
    ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
  }

  @ArchTest
  static final ArchRule embeddedAlone_knowsTheNode = noClasses()
      .that()
      .resideOutsideOfPackage("io.miso.sdk.embedded..")
      .should()
      .dependOnClassesThat(resideInAnyPackage(
          "io.miso.node..", "io.miso.crdt..", "akka..", "scala..", "com.typesafe.."));

  @ArchTest
  static final ArchRule remoteAlone_knowsTheWire = noClasses()
      .that()
      .resideOutsideOfPackages("io.miso.sdk.remote..")
      .should()
      .dependOnClassesThat(
          resideInAnyPackage("io.grpc..", "io.miso.grpc..", "com.google.protobuf.."));

  /** An application's BOM chooses the version of grpc-java, and these packages change with it. */
  @ArchTest
  static final ArchRule grpc_isUsedThroughItsPublicApi = noClasses()
      .should()
      .dependOnClassesThat(resideInAnyPackage("io.grpc.netty..", "io.grpc.internal.."));

  @ArchTest
  static final ArchRule jacksonAlone_knowsJackson = noClasses()
      .that()
      .resideOutsideOfPackage("io.miso.sdk.jackson..")
      .should()
      .dependOnClassesThat(resideInAnyPackage("com.fasterxml..", "tools.jackson.."));

  @ArchTest
  static final ArchRule tracingAlone_knowsOpenTelemetry = noClasses()
      .that()
      .resideOutsideOfPackage("io.miso.sdk.tracing..")
      .should()
      .dependOnClassesThat(resideInAnyPackage("io.opentelemetry.."));

  /** Annotations alone are common to both. */
  @ArchTest
  static final ArchRule elementsByJackson3_needNoJackson2 = noClasses()
      .that()
      .haveNameMatching("io\\.miso\\.sdk\\.jackson\\.(Jackson3\\w*|\\w+3)(\\$.*)?")
      .should()
      .dependOnClassesThat(resideInAnyPackage(
          "com.fasterxml.jackson.core..",
          "com.fasterxml.jackson.databind..",
          "com.fasterxml.jackson.datatype.."));

  @ArchTest
  static final ArchRule elementsByJackson2_needNoJackson3 = noClasses()
      .that()
      .resideInAPackage("io.miso.sdk.jackson")
      .and()
      .haveNameNotMatching("io\\.miso\\.sdk\\.jackson\\.(Jackson3\\w*|\\w+3)(\\$.*)?")
      .should()
      .dependOnClassesThat(resideInAnyPackage("tools.jackson.."));

  @ArchTest
  static final ArchRule remote_hasNoGeneratedAkkaCode = noClasses()
      .that()
      .resideInAPackage("io.miso.sdk.remote..")
      .should()
      .dependOnClassesThat()
      .haveNameMatching("io\\.miso\\.grpc\\..*(Client|HandlerFactory|PowerApi)(\\$.*)?");

  @ArchTest
  static final ArchRule rulesOfASession_knowNoTransport = noClasses()
      .that()
      .resideInAPackage("io.miso.sdk.remote.session..")
      .should()
      .dependOnClassesThat(resideInAnyPackage("io.grpc.."));

  @ArchTest
  static final ArchRule packages_haveNoCycles =
      slices().matching("io.miso.(sdk..)").should().beFreeOfCycles();

  @ArchTest
  static final ArchRule time_randomnessAndPauses_comeFromOutside = noClasses()
      .should()
      .callMethod(System.class, "currentTimeMillis")
      .orShould()
      .callMethod(Thread.class, "sleep", long.class)
      .orShould()
      .dependOnClassesThat()
      .haveFullyQualifiedName("java.util.Random");

  @ArchTest
  static final ArchRule nothing_isSharedBetweenInstances =
      fields().that().areStatic().should().beFinal();
}
