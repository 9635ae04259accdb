package io.miso.app.trigger;

import io.miso.app.terminal.FileError;
import io.miso.app.terminal.Printable;
import io.miso.app.terminal.UserFailure;
import io.miso.grpc.node.v1.TriggerRequest;
import io.miso.grpc.node.v1.TriggerRequest.Action;
import io.miso.grpc.node.v1.TriggerResponse;
import io.miso.grpc.node.v1.TriggerSpec;
import io.miso.node.settings.TriggerSpecs;
import io.miso.surroundings.Variables;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code miso trigger add}. The secret is no argument, because other users can read those. */
@Command(name = "add", description = "Add a trigger to the node's site.")
final class AddTrigger extends TriggerChange {
  @Option(
      names = "--function",
      required = true,
      paramLabel = "FUNCTION",
      description = "The function whose data changes.")
  private String function = "";

  @Option(
      names = "--keys",
      paramLabel = "PATTERN",
      description =
          "The Redis keys, such as 'shop-*:sales'. With --objects, the names of the CRDTs.")
  private String keys = "";

  @Option(
      names = "--objects",
      paramLabel = "PATTERN",
      description = "The ids of the SDKs' objects, such as 'shop-*/till'.")
  private String objects = "";

  @Option(
      names = "--url",
      required = true,
      paramLabel = "URL",
      description = "The receiver of the CloudEvents.")
  private String url = "";

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description =
          "The mode of CloudEvents: 'binary' has a plain JSON body, which every framework reads, and 'structured' allows --batch. Default: structured.")
  private @Nullable String format;

  @Option(
      names = "--batch",
      paramLabel = "N",
      description = "Post arrays of up to this many events. Default: single events.")
  private @Nullable Integer batch;

  @Option(
      names = "--consume",
      description = "Remove delivered entries from their stream, in all sites.")
  private boolean consumes;

  @Option(names = "--existing", description = "Also deliver the data that exists now.")
  private boolean existing;

  @Option(
      names = "--concurrency",
      paramLabel = "N",
      description = "The maximum number of requests in flight. Default: 8.")
  private @Nullable Integer concurrency;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long a request may take. Default: 30.")
  private @Nullable Integer timeout;

  @Option(
      names = "--attempts",
      paramLabel = "N",
      description =
          "An event that fails this often while the receiver works becomes a dead letter. Default: 10.")
  private @Nullable Integer attempts;

  @Option(
      names = "--secret-file",
      paramLabel = "FILE",
      description =
          "The secret that signs the requests. Default: MISO_TRIGGER_SECRET, or a new one that is printed once.")
  private @Nullable Path secretFile;

  @Option(
      names = "--replace",
      description =
          "Change an existing trigger. It keeps its progress, and its secret unless you give one.")
  private boolean replaces;

  @Override
  public void run() {
    boolean isBinary = isBinary();
    String given = givenSecret();
    boolean generates = given.isEmpty() && !replaces;
    String secret = generates ? TriggerSpecs.newSecret() : given;
    TriggerResponse response = ask(
        node,
        TriggerRequest.newBuilder()
            .setAction(action(isBinary))
            .setName(name)
            .setSpec(spec(isBinary).setSecret(secret)));
    response
        .getWarningsList()
        .forEach(warning -> System.err.println(Printable.of("miso: warning: " + warning)));
    if (format == null) {
      System.err.println(
          "miso: note: the format is 'structured', whose body Express and OpenFaaS's Node.js template do not parse. For such a receiver, use --format binary.");
    }
    String result = "trigger '" + name + "' " + (replaces ? "replaced" : "added");
    output.print(
        () -> generates ? List.of(result, "secret: " + secret) : List.of(result),
        () -> List.of(
            generates
                ? new TreeMap<>(Map.of("name", name, "secret", secret))
                : Map.of("name", name)));
  }

  private TriggerSpec.Builder spec(boolean isBinary) {
    return TriggerSpec.newBuilder()
        .setFunction(function)
        .setKeys(keys)
        .setObjects(objects)
        .setUrl(url)
        .setBinary(isBinary)
        .setConsume(consumes)
        .setExisting(existing)
        .setBatch(number("--batch", batch))
        .setConcurrency(number("--concurrency", concurrency))
        .setAttempts(number("--attempts", attempts))
        .setTimeoutMs((int) Math.min(Integer.MAX_VALUE, 1_000L * number("--timeout", timeout)));
  }

  private Action action(boolean isBinary) {
    if (isBinary) {
      return replaces ? Action.REPLACE_BINARY : Action.ADD_BINARY;
    }
    return replaces ? Action.REPLACE : Action.ADD;
  }

  private boolean isBinary() {
    try {
      return format != null && TriggerSpecs.isBinary(format);
    } catch (IllegalArgumentException e) {
      throw new UserFailure.Misuse(String.valueOf(e.getMessage()));
    }
  }

  /** Returns 0 for the node's default. */
  private static int number(String option, @Nullable Integer given) {
    if (given != null && given < 1) {
      throw new UserFailure.Misuse(option + " must be at least 1");
    }
    return given == null ? 0 : given;
  }

  private String givenSecret() {
    if (secretFile == null) {
      return Variables.text(System.getenv(), "MISO_TRIGGER_SECRET");
    }
    try {
      String secret = TriggerSpecs.readSecret(secretFile);
      if (secret.isEmpty()) {
        throw new UserFailure(secretFile + " is empty");
      }
      return secret;
    } catch (IllegalArgumentException e) {
      throw new UserFailure(String.valueOf(e.getMessage()), e);
    } catch (IOException e) {
      throw new UserFailure("cannot read " + secretFile + ": " + FileError.reason(e), e);
    }
  }
}
