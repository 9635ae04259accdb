package io.miso.node.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.ReplicaId;
import org.junit.jupiter.api.Test;

final class BirthsCoreTest {
  private final Births births = new Births(new NodeId(0, 1));

  @Test
  void births_areCountedUnderTheNodeId() {
    assertThat(births.next()).isEqualTo(new ReplicaId(0, 1, 1));
    assertThat(births.next()).isEqualTo(new ReplicaId(0, 1, 2));
  }

  @Test
  void nodeWhoseIdIsCopied_continuesItsGenerationsUnderAFreshId() {
    ReplicaId shared = births.next();
    assertThat(births.valid(shared)).isTrue();

    births.renew(new NodeId(0, 77));

    assertThat(births.valid(shared)).isFalse();
    ReplicaId own = births.next();
    assertThat(own).isEqualTo(new ReplicaId(0, 77, 2));
    assertThat(births.valid(own)).isTrue();
  }

  @Test
  void copyThatWasDropped_hasItsIdAgain_onceAllThatItWroteIsBack() {
    ReplicaId own = births.next();
    births.dropped(5, own, 17);

    assertThat(births.again(6, CrdtType.PNCOUNTER, id -> 17)).isNull();
    assertThat(births.again(5, CrdtType.PNCOUNTER, id -> 16)).isNull();
    assertThat(births.again(5, CrdtType.PNCOUNTER, id -> id.equals(own) ? 17 : 0))
        .isEqualTo(own);
    assertThat(births.again(5, CrdtType.PNCOUNTER, id -> 17)).isNull();
  }

  @Test
  void ofACopyThatWasDroppedTwice_theLastIdCounts() {
    births.dropped(5, births.next(), 17);
    ReplicaId last = births.next();
    births.dropped(5, last, 18);
    assertThat(births.again(5, CrdtType.PNCOUNTER, id -> 17)).isNull();
    assertThat(births.again(5, CrdtType.PNCOUNTER, id -> 18)).isEqualTo(last);
  }

  /** As after the start of a node on an old copy of its disk. */
  @Test
  void birthThatIsCountedAgain_isNotThatOfACopyThatShowsEventsOfIt() {
    assertThat(births.next(5, CrdtType.PNCOUNTER, id -> id.birth() < 3 ? 17 : 0))
        .isEqualTo(new ReplicaId(0, 1, 3));
  }

  @Test
  void idOfANodeThatIsCopied_doesNotComeBack() {
    births.dropped(5, births.next(), 17);
    births.renew(new NodeId(0, 77));
    assertThat(births.again(5, CrdtType.PNCOUNTER, id -> 17)).isNull();
  }

  @Test
  void ofVeryManyDroppedCopies_theFirstAreForgotten() {
    int most = 50_000;
    for (int copy = 0; copy <= most; copy++) {
      births.dropped(copy, births.next(), 17);
    }
    assertThat(births.again(0, CrdtType.PNCOUNTER, id -> 17)).isNull();
    assertThat(births.again(1, CrdtType.PNCOUNTER, id -> 17)).isNotNull();
    assertThat(births.again(most, CrdtType.PNCOUNTER, id -> 17)).isNotNull();
  }

  @Test
  void idOfAnEarlierStart_writesOnlyOnceItIsConfirmed_andHoldsItsRightsUntilItIsRetired() {
    Births restarted = new Births(new NodeId(0, 1), 100);
    ReplicaId earlier = new ReplicaId(0, 1, 7);
    assertThat(restarted.valid(earlier, CrdtType.PNCOUNTER)).isFalse();
    assertThat(restarted.valid(earlier, CrdtType.BOUNDED_COUNTER)).isTrue();
    assertThat(restarted.proxy()).isNotEqualTo(births.proxy());

    restarted.confirm(6);
    assertThat(restarted.valid(earlier)).isTrue();
    assertThat(restarted.valid(new ReplicaId(0, 1, 6))).isFalse();

    restarted.retire(100);
    assertThat(restarted.valid(earlier, CrdtType.BOUNDED_COUNTER)).isFalse();
    assertThat(restarted.valid(restarted.next())).isTrue();
  }

  @Test
  void unconfirmedId_returnsOnlyToABoundedCounter_withTheWritesOfItsProxy() {
    ReplicaId earlier = births.next();
    Births restarted = new Births(births.given().node(), 10);
    CrdtType bounded = CrdtType.BOUNDED_COUNTER;
    restarted.dropped(5, earlier, 17);
    restarted.dropped(6, earlier, restarted.digest(earlier, bounded, id -> 17));

    assertThat(restarted.again(5, CrdtType.PNCOUNTER, id -> 17)).isNull();
    assertThat(restarted.again(6, bounded, id -> id.equals(earlier) ? 17 : 16)).isNull();
    assertThat(restarted.again(6, bounded, id -> 17)).isEqualTo(earlier);
  }
}
