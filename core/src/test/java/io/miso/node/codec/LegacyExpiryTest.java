package io.miso.node.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.Field;
import io.miso.crdt.ORMap;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.TimedChange;
import io.miso.crdt.Value;
import io.miso.grpc.replication.v1.CrdtState;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** States with deadlines that release 0.2 encoded keep their values, deadlines, bytes and digests. */
class LegacyExpiryTest {

  /** 5 with the deadline 100, and then 2 with the deadline 300. */
  @Test
  void reusedName_hasTheValueAndDeadlineOfItsLastUse() throws Exception {
    PNCounter counter = (PNCounter) decode(
        4189914888835463278L,
        "0a140a100000000000000001000000000000000110010a140a100000000000000001000000000000"
            + "00011002126b0a140a100000000000000001000000000000000110010a140a100000000000000001"
            + "00000000000000011002121f1201001a040a0200001a0022081201011a0310c80128ffffffffffff"
            + "ffff7f121c08011201011a001a040a020000220a08011201011a0310d80428ac02720c0a0a0a0210"
            + "050a0408011002");
    assertThat(counter.at(200).value()).isEqualTo(2);
    assertThat(counter.at(200).endMs()).isEqualTo(300);
    assertThat(counter.at(300).isLive()).isFalse();
  }

  /** 5 with the deadline 100, deleted, and then 2. */
  @Test
  void deletedDeadline_doesNotApplyToLaterWrites() throws Exception {
    PNCounter counter = (PNCounter) decode(
        226465882134830688L,
        "0a140a100000000000000001000000000000000110010a140a100000000000000001000000000000"
            + "0001100212350a140a10000000000000000100000000000000011001121d1201001a040a02000022"
            + "081201011a0310c80128ffffffffffffffff7f720e0a0c0a04100518050a0408011002");
    ReplicaId writer = new ReplicaId(3, 1, 1);
    TimedChange<PNCounter> change = TimedChange.of(counter, TimedChange.Context.at(50));
    change.write(change.visible().add(writer, 1), writer);

    assertThat(change.visible().endMs()).isEqualTo(Deadlines.NEVER);
    assertThat(change.state().at(100).value()).isEqualTo(3);
  }

  /** 5 without a deadline, and then 2 with the deadline 100, which moved the 5 to the field's own part. */
  @Test
  void fieldWithMovedWrites_countsThemOnce() throws Exception {
    ORMap map = (ORMap) decode(
        -3883675216081655464L,
        "0a140a100000000000000001000000000000000110010a140a100000000000000002000000000000"
            + "000110018201b0010a000a040a02000012130a0522036b6579120a72080a060a04100518051a9001"
            + "0a0522036b65791286010a140a1000000000000000015092a22e07fdc15010010a140a1000000000"
            + "000000026ca7f978e15828a61001124a0a140a1000000000000000015092a22e07fdc15010010a14"
            + "0a1000000000000000026ca7f978e15828a61001121c0801120200011a001a040a020000220a0801"
            + "1201011a0310c8012864720c0a0a0a0210050a0408011002");
    Field field = new Field(Value.of("key"), CrdtType.PNCOUNTER);
    assertThat(((PNCounter) map.at(99).get(field)).value()).isEqualTo(7);
    assertThat(map.at(99).endMs(field)).isEqualTo(100);
    assertThat(map.at(100).fields()).isEmpty();
  }

  private static Crdt<?> decode(long digest, String hex) throws Exception {
    CrdtState encoded = CrdtState.parseFrom(HexFormat.of().parseHex(hex));
    Crdt<?> state = StateCodec.decode(encoded);
    assertThat(state.digest()).isEqualTo(digest);
    assertThat(StateCodec.encode(state)).isEqualTo(encoded);
    return state;
  }
}
