package io.miso.node.endpoint;

import static io.miso.node.endpoint.ServedNode.EXPIRY;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.DynamicMessage;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import io.miso.crdt.CrdtType;
import io.miso.grpc.common.CounterResponse;
import io.miso.grpc.node.v1.CrdtEntry;
import io.miso.grpc.node.v1.ListRequest;
import io.miso.grpc.node.v1.ListResponse;
import io.miso.grpc.node.v1.ObjectAddress;
import io.miso.node.MisoNode;
import io.miso.node.NodeCalls;
import io.miso.node.TestNodes;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import io.miso.node.security.Authority;
import io.miso.node.security.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Every method that a node offers, found by reflection, for callers who may not use it. */
class TokensTest {
  private static final String REFLECTION = "grpc.reflection.v1.ServerReflection";

  /** Health and reflection: whoever asks, as programs do that know nothing of MISO. */
  private static final Set<String> OPEN =
      Set.of("grpc.health.v1.Health", REFLECTION, "grpc.reflection.v1alpha.ServerReflection");

  private static final String ADD = "miso.middleware.PNCounterService/Add";

  @TempDir
  static Path shared;

  private static Authority authority;
  private static MisoNode node;
  private static final List<MethodDescriptor> METHODS = new ArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    TestAuthority issuer = new TestAuthority(shared.resolve("ca"));
    authority = issuer.tokens();
    Path files = issuer.node("one");
    Files.writeString(files.resolve("revoked"), "");
    node = MisoNode.start(TestNodes.settings(String.join(
        "\n",
        "grpc.port = 0",
        "discovery.methods = [config]",
        "security.peer-port = 0",
        "security.peer-host = 127.0.0.1",
        "security.reread-interval = 100 ms",
        "functions.check-interval = 100 ms",
        "security.directory = \"" + files + "\"")));
    try (WireClient nobody = WireClient.plain(node)) {
      for (ServiceResponse service : ask(
              nobody, ServerReflectionRequest.newBuilder().setListServices("*").build())
          .getListServicesResponse()
          .getServiceList()) {
        METHODS.addAll(service(nobody, service.getName()).getMethods());
      }
    }
    assertThat(METHODS).hasSizeGreaterThan(30);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static ServerReflectionResponse ask(WireClient by, ServerReflectionRequest request)
      throws IOException {
    return ServerReflectionResponse.parseFrom(
        by.call(REFLECTION + "/ServerReflectionInfo", request.toByteArray()));
  }

  private static ServiceDescriptor service(WireClient by, String name) throws Exception {
    Map<String, FileDescriptorProto> files = new HashMap<>();
    for (var file : ask(
            by,
            ServerReflectionRequest.newBuilder().setFileContainingSymbol(name).build())
        .getFileDescriptorResponse()
        .getFileDescriptorProtoList()) {
      FileDescriptorProto read = FileDescriptorProto.parseFrom(file);
      files.put(read.getName(), read);
    }
    for (String file : files.keySet()) {
      for (ServiceDescriptor service : built(file, files).getServices()) {
        if (service.getFullName().equals(name)) {
          return service;
        }
      }
    }
    throw new AssertionError(name + " is in no file");
  }

  private static FileDescriptor built(String name, Map<String, FileDescriptorProto> files)
      throws Exception {
    FileDescriptorProto file = Objects.requireNonNull(files.get(name));
    List<FileDescriptor> imports = new ArrayList<>();
    for (String each : file.getDependencyList()) {
      imports.add(built(each, files));
    }
    return FileDescriptor.buildFrom(file, imports.toArray(new FileDescriptor[0]));
  }

  private static byte[] request(Descriptor type) {
    return request(type, 0);
  }

  /**
   * A request about the function {@code orders}, which is well for one choice at least.
   *
   * @param choice number of each type that is named
   */
  private static byte[] request(Descriptor type, int choice) {
    return filled(type, choice, 0).toByteArray();
  }

  private static DynamicMessage filled(Descriptor type, int choice, int level) {
    DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
    for (FieldDescriptor field : type.getFields()) {
      boolean isSecondOfOne =
          field.getContainingOneof() != null && message.hasOneof(field.getContainingOneof());
      // The CRDT that is named is a counter, which has no fields.
      boolean isOfAMap = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
          && field.getMessageType().getName().equals("FieldSelector");
      if (field.isRepeated() || isSecondOfOne || isOfAMap || level > 3) {
        continue;
      }
      String name = field.getName().toLowerCase(java.util.Locale.ROOT);
      switch (field.getJavaType()) {
        case STRING ->
          message.setField(
              field,
              name.contains("function") ? "orders" : name.equals("type") ? "PNCOUNTER" : "a");
        case INT -> message.setField(field, 1);
        case LONG -> message.setField(field, 1L);
        case DOUBLE -> message.setField(field, 1.0);
        case BOOLEAN -> message.setField(field, true);
        case MESSAGE -> message.setField(field, filled(field.getMessageType(), choice, level + 1));
        case ENUM -> {
          var values = field.getEnumType().getValues();
          boolean isOfValues = field.getEnumType().getName().contains("Generic");
          message.setField(field, values.get(isOfValues ? 0 : Math.min(choice, values.size() - 1)));
        }
        default -> {}
      }
    }
    return message.build();
  }

  private static void assertEachIsRefused(String token, Code... codes) {
    try (WireClient client = WireClient.with(node, token)) {
      for (MethodDescriptor method : METHODS) {
        String name = method.getService().getFullName() + "/" + method.getName();
        if (!OPEN.contains(method.getService().getFullName())) {
          Status refusal = IntStream.range(0, 7)
              .mapToObj(choice -> client.refusal(name, request(method.getInputType(), choice)))
              .filter(status -> status.getCode() != Code.INVALID_ARGUMENT)
              .findFirst()
              .orElseThrow(() -> new AssertionError("no request for " + name));
          assertThat(refusal.getCode()).as(name + ": " + refusal).isIn((Object[]) codes);
          assertThat(String.valueOf(refusal.getDescription()))
              .as(name)
              .doesNotContain(token.isEmpty() ? "\0" : token);
        }
      }
    }
  }

  @Test
  void whoHasNoToken_orOneThatDoesNotCount_isServedNothing() throws Exception {
    assertEachIsRefused("", Code.UNAUTHENTICATED, Code.PERMISSION_DENIED);
    assertEachIsRefused("guessed", Code.UNAUTHENTICATED, Code.PERMISSION_DENIED);
    assertEachIsRefused(
        authority.function("orders", List.of(), List.of(), Instant.now().minusSeconds(60)),
        Code.UNAUTHENTICATED,
        Code.PERMISSION_DENIED);
    assertEachIsRefused(
        new TestAuthority(shared.resolve("forger"))
            .tokens()
            .function("orders", List.of(), List.of("*"), null),
        Code.UNAUTHENTICATED,
        Code.PERMISSION_DENIED);
  }

  @Test
  void listOfSeveralNames_keepsItsCaller_onOtherThreads() throws Exception {
    CrdtKey counter =
        new CrdtKey(new ObjectKey("orders", "listed"), "name-49", CrdtType.BOUNDED_COUNTER);
    NodeCalls.add(node, counter);
    NodeCalls.result(
        node.operations().update(counter, new Update.Spread(Update.Spread.Mode.CONTINUOUSLY)));
    ListRequest request = ListRequest.newBuilder()
        .setWithSpreading(true)
        .setObject(ObjectAddress.newBuilder().setFunction("orders").setObjectId("listed"))
        .addAllNames(IntStream.range(0, 50).mapToObj(number -> "name-" + number).toList())
        .build();
    try (WireClient client =
        WireClient.with(node, authority.function("orders", List.of(), List.of(), null))) {
      ListResponse response = ListResponse.parseFrom(
          client.call("miso.node.v1.NodeService/List", request.toByteArray()));
      assertThat(response.getCrdtsList())
          .singleElement()
          .matches(CrdtEntry::getSpreadsContinuously);
    }
  }

  @Test
  void tokenOfAnotherFunction_opensNothing() throws Exception {
    assertEachIsRefused(
        authority.function("reports", List.of(), List.of(), null), Code.PERMISSION_DENIED);
    // Names are no patterns, and none is another one written differently.
    assertEachIsRefused(
        authority.function("order", List.of("ORDERS"), List.of("orders "), null),
        Code.PERMISSION_DENIED);
  }

  @Test
  void grantToRead_isNoneToChange() throws Exception {
    Descriptor counter = input(ADD);
    try (WireClient orders =
            WireClient.with(node, authority.function("orders", List.of(), List.of(), null));
        WireClient reports = WireClient.with(
            node, authority.function("reports", List.of("orders"), List.of(), null));
        WireClient books = WireClient.with(
            node, authority.function("books", List.of(), List.of("orders"), null))) {
      String read = "miso.middleware.PNCounterService/GetValue";
      assertThat(CounterResponse.parseFrom(orders.call(ADD, request(counter))).getValue())
          .isEqualTo(1);
      assertThat(CounterResponse.parseFrom(reports.call(read, request(input(read))))
              .getValue())
          .isEqualTo(1);
      for (String change : List.of(ADD, EXPIRY + "Expire", EXPIRY + "ExpireObject")) {
        assertThat(reports.refusal(change, request(input(change))).getCode())
            .as(change)
            .isEqualTo(Code.PERMISSION_DENIED);
      }
      for (String look : List.of(EXPIRY + "GetEnd", EXPIRY + "GetObjectEnd")) {
        assertThat(reports.call(look, request(input(look)))).as(look).isNotEmpty();
      }
      assertThat(CounterResponse.parseFrom(books.call(ADD, request(counter))).getValue())
          .isEqualTo(2);
    }
  }

  @Test
  void tokens_areInNoLogLine_howeverBadTheyAre() throws Exception {
    var root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    root.addAppender(lines);
    try {
      String token = authority.function("reports", List.of(), List.of(), null);
      for (String bad : new String[] {token, token + ",more of it", "!!!" + token, token + "="}) {
        try (WireClient client = WireClient.with(node, bad)) {
          assertThat(client.refusal(ADD, request(input(ADD))).isOk()).isFalse();
        }
      }
      assertThat(lines.list)
          .extracting(ILoggingEvent::getFormattedMessage)
          .noneMatch(line -> line.contains(token.substring(0, 20)));
    } finally {
      root.detachAppender(lines);
    }
  }

  private static Descriptor input(String method) {
    return METHODS.stream()
        .filter(each -> (each.getService().getFullName() + "/" + each.getName()).equals(method))
        .findFirst()
        .orElseThrow()
        .getInputType();
  }
}
