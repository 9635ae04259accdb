package io.miso.app.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.node.v1.StatusResponse;
import org.junit.jupiter.api.Test;

final class PrimaryCheckTest {
  @Test
  void childSiteThatWritesAFunctionWithAPrimary_isNamed() {
    StatusResponse.Builder status = StatusResponse.newBuilder();
    status.addPrimariesBuilder().setFunction("jobs").setNode("a");
    status.getSiteBuilder().addChildrenBuilder().setName("reader").addFunctions("jobs");
    status
        .getSiteBuilder()
        .addChildrenBuilder()
        .setName("other")
        .addFunctions("x")
        .addWritable("");
    assertThat(PrimaryCheck.of(status.build())).hasSize(1);

    status
        .getSiteBuilder()
        .addChildrenBuilder()
        .setName("shop")
        .addFunctions("jobs")
        .addAppendOnlyFunctions("jobs")
        .addWritableKeys("shop:");
    assertThat(PrimaryCheck.of(status.build())).as("it only appends").hasSize(1);

    status.getSiteBuilder().getChildrenBuilder(2).clearAppendOnlyFunctions();

    assertThat(PrimaryCheck.of(status.build()).toString())
        .contains("the site 'shop' writes to function 'jobs'");
  }

  @Test
  void takeover_isSuggestedOnlyIfThePrimaryIsNotKnownToRun() {
    StatusResponse.Builder status = StatusResponse.newBuilder();
    status.addPrimariesBuilder().setFunction("jobs").setNode("a").setFault("it is down");
    status.getNodeBuilder().setName("b");
    assertThat(PrimaryCheck.of(status.build()).toString())
        .contains("miso primary --from=a --to=b --force");

    status.getNodeBuilder().setName("a");
    assertThat(PrimaryCheck.of(status.build()).toString()).doesNotContain("--force");
  }
}
