package io.miso.sdk.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.miso.sdk.Miso;
import io.miso.sdk.remote.session.StrictServer;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A function that talks to a daemon gets what the SDK needs at run time and nothing optional. The build writes the dependency tree;
 * what hangs below something optional in it is left out here, and the rest has to do.
 */
final class ClassPathWithoutAkkaTest {

  private static final Path TREE = Path.of("target", "dependency-tree.txt");
  private static final Pattern CLASS_PATH_SEPARATOR =
      Pattern.compile(File.pathSeparator, Pattern.LITERAL);
  private static final Pattern NODE =
      Pattern.compile("([|+\\\\ -]*)([^:]+):([^:]+):jar:([^:]+):(compile|runtime)(.*)");

  /** If a loader is collected, its Netty unregisters the native methods of the other tests' Netty. */
  private static final List<ClassLoader> RETAINED = new ArrayList<>();

  @Test
  void requiredDependencies_holdNoAkka() throws IOException {
    assertThat(required())
        .isNotEmpty()
        .noneMatch(artifact -> artifact.group().startsWith("com.typesafe"))
        .noneMatch(artifact -> artifact.group().startsWith("org.scala-lang"))
        .noneMatch(artifact -> artifact.name().equals("miso-actors"));
  }

  @Test
  void requiredDependencies_doForConnectingAndCalling() throws Exception {
    StrictServer node = StrictServer.open();
    try (Miso miso = node.client().connect()) {
      miso.statefulObject().getPNCounter("sum").add(42);
    }
    try (URLClassLoader loader =
        new URLClassLoader(requiredClassPath(), ClassLoader.getPlatformClassLoader())) {
      RETAINED.add(loader);
      assertThatExceptionOfType(ClassNotFoundException.class)
          .isThrownBy(() -> loader.loadClass("akka.actor.typed.ActorSystem"));
      assertThatExceptionOfType(ClassNotFoundException.class)
          .isThrownBy(() -> loader.loadClass("io.miso.node.operation.NodeOperations"));

      Method read =
          loader.loadClass(IsolatedFunction.class.getName()).getMethod("reader", int.class);
      LongSupplier reader = (LongSupplier) read.invoke(null, node.port());

      assertThat(reader.getClass().getClassLoader()).isSameAs(loader);
      assertThat(reader.getAsLong()).isEqualTo(42);
    } finally {
      node.close();
    }
  }

  /** These classes are first needed before the session's thread starts, after that, and on it. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "com.google.protobuf.RuntimeVersion",
        "io.grpc.ManagedChannelBuilder",
        "io.grpc.ClientCall$Listener"
      })
  void incompatibleLibrary_isNamed_andLeavesNoThread(String missing) throws Exception {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    StrictServer node = StrictServer.open();
    try (URLClassLoader loader =
        new URLClassLoader(requiredClassPath(), ClassLoader.getPlatformClassLoader()) {
          @Override
          protected Class<?> findClass(String name) throws ClassNotFoundException {
            if (name.equals(missing)) {
              throw new ClassNotFoundException(name);
            }
            return super.findClass(name);
          }
        }) {
      RETAINED.add(loader);
      LongSupplier reader = (LongSupplier) loader
          .loadClass(IsolatedFunction.class.getName())
          .getMethod("reader", int.class)
          .invoke(null, node.port());

      assertThatExceptionOfType(IllegalStateException.class)
          .isThrownBy(reader::getAsLong)
          .withMessageContainingAll(missing.replace('.', '/'), "check the versions");
      assertThat(Thread.getAllStackTraces().keySet())
          .noneMatch(thread -> !before.contains(thread) && thread.getName().startsWith("miso"));
    } finally {
      node.close();
    }
  }

  private record Artifact(String group, String name, String version) {}

  private static List<Artifact> required() throws IOException {
    assertThat(TREE).as("written by maven-dependency-plugin before the tests").exists();
    List<Artifact> required = new ArrayList<>();
    int optionalIndent = Integer.MAX_VALUE;
    for (String line : Files.readAllLines(TREE)) {
      Matcher node = NODE.matcher(line);
      if (!node.matches()) {
        continue;
      }
      int indent = node.group(1).length();
      if (indent <= optionalIndent) {
        optionalIndent = node.group(6).contains("optional") ? indent : Integer.MAX_VALUE;
      }
      if (indent < optionalIndent) {
        required.add(new Artifact(node.group(2), node.group(3), node.group(4)));
      }
    }
    return required;
  }

  private static URL[] requiredClassPath() throws IOException {
    List<Artifact> required = required();
    List<URL> urls = new ArrayList<>();
    for (String entry : classPathEntries()) {
      Path path = Path.of(entry).toAbsolutePath();
      if (isOwn(path) || required.stream().anyMatch(artifact -> isOf(artifact, path))) {
        urls.add(url(path));
      }
    }
    return urls.toArray(URL[]::new);
  }

  private static List<String> classPathEntries() {
    return CLASS_PATH_SEPARATOR
        .splitAsStream(System.getProperty("java.class.path"))
        .toList();
  }

  private static boolean isOwn(Path path) {
    return path.startsWith(Path.of("target").toAbsolutePath());
  }

  private static boolean isOf(Artifact artifact, Path path) {
    String module = artifact.name().replaceFirst("^miso-", "");
    boolean inReactor = artifact.group().equals("io.miso")
        && path.startsWith(Path.of("..", module, "target").toAbsolutePath().normalize());
    return inReactor
        || path.getFileName()
            .toString()
            .equals(artifact.name() + "-" + artifact.version() + ".jar");
  }

  private static URL url(Path path) throws MalformedURLException {
    return path.toUri().toURL();
  }
}
