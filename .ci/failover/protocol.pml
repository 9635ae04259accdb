/*
 * The failover protocol of one function on three data nodes (docs/adr/0050-failover.md).
 *
 * The voters are one linearizable register. A proposal may reach it at any later time, even after its author has crashed. Nodes learn decisions late or never,
 * and may suspect each other at any time, which covers partitions and frozen processes. A copy is the set of its commits, one bit each.
 *
 * A commit arrives in one step, and its acknowledgement later. Streams, the parts of a scan, expiry and --force are left to the simulations.
 * Each macro WITHOUT_... removes one rule, and must make an assertion fail.
 */
#define NODES 3
#define NOBODY NODES
#ifndef VERSIONS
#define VERSIONS 4
#endif
#define WRITES 2
#define CRASHES 1
#define TORN 128

typedef Roles { byte epoch; byte primary; byte standby }
Roles decided[VERSIONS];
byte latest;

typedef Node {
  /* On disk. */
  byte stored; byte copy; bool isComplete = true;
  /* In memory. */
  byte known; bool leads; byte awaited = NOBODY; bool replaces; byte startedAt;
  /* The copy at the start of the term. The previous primary's late replies may show it. */
  byte inherited;
  /* The request whose reply is held. */
  bool holds; byte saw; byte mustSee; byte confirmedBy = NOBODY; bool isOnReplacement;
  /* The proposal in flight. The voters refuse it once another has won. */
  bool proposes; Roles proposal
}
Node node[NODES];

byte shown;    /* The commits that replies have shown. */
byte released; /* The commits that candidates have received. */
byte writes;
byte crashes;

#define me node[self]
#define mine decided[me.known]
#define includes(a, b) (((a) & (b)) == (b))
#define isPrefix(a, b) ((a) == 0 || (a) == (b) || ((a) == 1 && (b) == 3))
#define follows(n) (node[n].known == me.known)
#define hasAll(n) (node[n].isComplete && node[n].copy == me.copy)
#define replacement (NODES - self - me.awaited) /* The third node, while the primary replaces its standby. */
#define mayLead (mine.epoch >= me.startedAt) /* The epoch began after the last restart. */
#define mayPropose (me.known == latest && latest + 1 < VERSIONS && !me.proposes)

#define setProposal(n, isOpen, e, p, s) \
  node[n].proposes = isOpen; node[n].proposal.epoch = e; node[n].proposal.primary = p; node[n].proposal.standby = s

#define propose(e, p, s) setProposal(self, true, e, p, s)

inline decide() {
  latest++;
  decided[latest].epoch = me.proposal.epoch; decided[latest].primary = me.proposal.primary; decided[latest].standby = me.proposal.standby;
  setProposal(0, false, 0, 0, 0); setProposal(1, false, 0, 0, 0); setProposal(2, false, 0, 0, 0)
}

inline dropRequest() { me.holds = false; me.saw = 0; me.mustSee = 0; me.confirmedBy = NOBODY; me.isOnReplacement = false }

inline stepDown() { me.leads = false; me.inherited = 0; me.awaited = NOBODY; me.replaces = false; dropRequest() }

inline learn(version) {
  if
  :: me.leads && decided[version].epoch == mine.epoch -> me.awaited = decided[version].standby; me.replaces = false; me.isOnReplacement = false
  :: else -> stepDown()
  fi;
  me.known = version;
#ifndef WITHOUT_STORED_ROLES
  me.stored = me.known
#endif
}

inline hold() { me.holds = true; me.saw = me.copy; me.mustSee = shown }

inline reply() {
  assert(!(me.saw & TORN));
  assert(includes(me.saw, me.mustSee));
  assert(isPrefix(me.saw, shown) || isPrefix(shown, me.saw));
  shown = shown | me.saw;
  dropRequest()
}

/* The steps of a node towards one peer. */
proctype link(byte self; byte peer) {
#define other node[peer]
#ifdef WITHOUT_CANDIDATE_LAG
#define maySend true
#else
#define maySend (me.awaited == NOBODY || me.awaited == peer || me.replaces || (follows(me.awaited) && hasAll(me.awaited)))
#endif
#define noteRelease released = released | (me.awaited == peer || me.replaces -> 0 : me.copy)
end:
  do
  /* The tail continues a copy only if that is a prefix of the primary's. The commits come from memory or from the commit log. */
  :: d_step { me.leads && follows(peer) && maySend && other.isComplete && isPrefix(other.copy, me.copy) -> other.copy = me.copy; noteRelease }
#ifdef WITHOUT_WHOLE_COMMITS
  :: d_step { me.leads && follows(peer) && me.awaited == peer && !hasAll(peer) -> other.copy = other.copy | TORN }
#endif
  /* A scan replaces any other copy. */
  :: d_step { me.leads && follows(peer) && me.awaited != peer && !me.replaces && !hasAll(peer) -> other.isComplete = false; other.copy = 0 }
#ifdef WITHOUT_SCAN_RULE
  :: d_step { me.leads && follows(peer) && me.awaited == peer -> other.isComplete = false; other.copy = 0 }
#endif
  :: d_step { me.leads && follows(peer) && maySend && !other.isComplete -> other.isComplete = true; other.copy = me.copy; noteRelease }
#ifdef WITHOUT_ERASURE
  :: d_step { me.leads && follows(peer) && me.awaited == NOBODY && other.isComplete -> other.copy = other.copy | me.copy }
#undef hasAll
#define hasAll(n) (node[n].isComplete && includes(node[n].copy, me.copy))
#endif
  /* The standby answers a probe that was sent after the request. It may do so while its own promotion is pending. */
  :: d_step { (me.holds && me.awaited == peer && hasAll(peer)
#ifndef WITHOUT_EPOCH_CHECK
       && follows(peer)
#endif
     ) -> me.confirmedBy = peer }
  /* Add: first wait for the candidate, and propose it once it has everything. */
  :: d_step { me.leads && me.awaited == NOBODY && follows(peer) && other.isComplete -> me.awaited = peer }
  :: d_step { (me.leads && mayPropose && mine.standby == NOBODY && follows(peer)
#ifndef WITHOUT_WAIT_BEFORE_ADD
       && me.awaited == peer
#endif
#ifndef WITHOUT_CATCH_UP
       && hasAll(peer)
#endif
     ) -> propose(mine.epoch, self, peer) }
  /* Replace the standby in one decision: wait for both nodes, and propose the new one once it has all that replies have shown. */
  :: d_step { me.leads && mine.standby != NOBODY && me.awaited == mine.standby && me.awaited != peer && follows(peer) && other.isComplete -> me.replaces = true }
  :: d_step { me.holds && me.replaces && me.awaited != peer && follows(peer) && hasAll(peer) -> me.isOnReplacement = true }
  :: d_step { (me.replaces && mayPropose && me.awaited != peer && follows(peer) && isPrefix(other.copy, me.copy)
#ifndef WITHOUT_CURRENT_REPLACEMENT
       && includes(other.copy, shown | released)
#endif
#ifndef WITHOUT_INHERITED_COMMITS
       && includes(other.copy, me.inherited)
#endif
     ) -> propose(mine.epoch, self, peer) }
  /* The voters answer the probe in place of an absent standby that has all that the request saw. */
  :: d_step { (me.holds && me.awaited == peer && (!me.replaces || !me.proposes || includes(node[replacement].copy, me.saw))
#ifndef WITHOUT_VERIFIED_ROLES
       && me.known == latest
#endif
#ifndef WITHOUT_DROP_BEFORE_WRITE
       && includes(other.copy, me.saw)
#endif
     ) -> reply() }
  /* A planned move. The primary may resume before the voters have decided. */
  :: d_step { me.leads && mayPropose && mine.standby == peer -> propose(mine.epoch + 1, peer, self) }
  od
}

proctype machine(byte self) {
end:
  do
  :: d_step { me.proposes -> decide() }
  :: d_step { me.known < latest -> learn(me.known + 1) }
  :: d_step { !me.leads && mine.primary == self && mayLead && me.isComplete ->
       assert(me.known < latest || includes(me.copy, shown | released));
       me.leads = true; me.inherited = me.copy; me.awaited = mine.standby }
  :: d_step { me.leads && !me.holds -> hold() }
  :: d_step { me.leads && !me.holds && writes < WRITES -> me.copy = me.copy | (1 << writes); writes++; hold() }
  /* A reply needs the awaited node. Without one, it is sent only with MISO_FAILOVER_ALONE, which includes the stricter default. */
  :: d_step { (me.holds && (me.awaited == NOBODY || me.confirmedBy == me.awaited)
#ifndef WITHOUT_WAIT_FOR_REPLACEMENT
       && (!me.replaces || me.isOnReplacement)
#endif
     ) -> reply() }
  /* Give up a replacement. */
  :: d_step { mayPropose && me.replaces -> propose(mine.epoch, self, mine.standby) }
#ifdef WITHOUT_HELD_WRITES
  :: d_step { me.holds && follows(me.awaited % NODES) -> reply() }
#endif
#ifdef WITHOUT_HELD_READS
  :: d_step { me.holds && includes(shown, me.saw) -> reply() }
#endif
  /* Promote. */
  :: d_step { (mayPropose && me.isComplete
#ifndef WITHOUT_LISTED_STANDBY
       && mine.standby == self
#endif
     ) -> propose(mine.epoch + 1, self, NOBODY) }
  /* Drop. The primary keeps waiting until the version changes. */
  :: d_step { mayPropose && me.leads && me.awaited != NOBODY -> propose(mine.epoch, self, NOBODY) }
#ifdef WITHOUT_DECIDED_DROP
  :: d_step { me.leads && me.proposes && me.proposal.standby == NOBODY -> me.awaited = NOBODY; me.replaces = false }
#endif
#ifdef WITHOUT_PATIENCE
  :: d_step { me.leads && mine.standby == NOBODY -> me.awaited = NOBODY }
#endif
  /* A restarted primary needs a new epoch, and keeps its standby. */
  :: d_step { crashes < CRASHES -> crashes++; stepDown(); me.known = me.stored;
#ifndef WITHOUT_NEW_EPOCH
       me.startedAt = decided[latest].epoch + 1
#endif
     }
  :: d_step { mayPropose && mine.primary == self && !mayLead && me.isComplete -> propose(mine.epoch + 1, self, mine.standby) }
  /* The listed standby can always take over. */
  :: d_step { decided[latest].standby == self -> assert(me.isComplete && includes(me.copy, shown)) }
  od
}

init {
  atomic {
    decided[0].standby = 1;
    run machine(0); run machine(1); run machine(2);
    run link(0, 1); run link(0, 2); run link(1, 0); run link(1, 2); run link(2, 0); run link(2, 1)
  }
}
