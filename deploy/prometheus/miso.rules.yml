# Alerting rules for MISO. Add this file to rule_files in prometheus.yml, or copy its groups into a PrometheusRule.
# Test it with `promtool test rules miso.test.yml`.
groups:
  - name: miso
    rules:
      - alert: MisoNodeCutOff
        expr: miso_peer_reachable == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reach {{ $labels.peer }} ({{ $labels.address }})"
          description: "Both nodes keep serving and converge when they reconnect. Check that the peer is running and that there is no network partition. If the peer was removed for good, no action is needed."

      - alert: MisoBehind
        expr: miso_replication_behind_seconds > 60 and on (instance, peer, address) miso_peer_reachable == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.peer }} ({{ $labels.address }}) is lagging behind {{ $labels.instance }} by {{ $value | humanizeDuration }}"
          description: "The nodes are connected, so one of them is overloaded or the peer's heap is full (see MisoHeapFull)."

      # All nodes of a site report the same, so each of these two alerts fires once per pair of sites.
      - alert: MisoSiteOffline
        expr: max by (job, site, seen_from) (miso_site_offline)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Site {{ $labels.site }} is offline, as seen from site {{ $labels.seen_from }}"
          description: "Both sites keep serving and converge when they reconnect. Run `miso doctor` on a node of the child site."

      - alert: MisoSiteBehind
        expr: max by (job, site, seen_from) (miso_site_behind)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Site {{ $labels.site }} is behind, as seen from site {{ $labels.seen_from }}"
          description: "The uplink works, but carries less than is written. Check the link, and MISO_UPLINK_BANDWIDTH in the child site."

      - alert: MisoHeapFull
        expr: miso_heap_full == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has a full heap and rejects writes that need more memory"
          description: "Reads and removals continue. Give the node a larger heap, or delete data."

      - alert: MisoFunctionIsFull
        expr: miso_function_full == 1 unless on (instance) miso_heap_full == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} rejects writes that enlarge function {{ $labels.function }}"
          description: "Its quota is used up, or the disk is nearly full. Delete data, or provide more space."

      - alert: MisoHeapFills
        expr: miso_heap_live_bytes / miso_heap_most_bytes > 0.8
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its heap in use"
          description: "When the heap is full, the node rejects writes that need more memory. Give it a larger heap, or delete data."

      - alert: MisoStorageFailing
        expr: miso_storage_failing == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot write to its disk and rejects changes"
          description: "`miso status` shows the error. Reads continue."

      - alert: MisoStorageDamaged
        expr: miso_storage_damaged > 0 or miso_storage_incomplete == 1
        for: 30m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has damaged data that no peer has replaced"
          description: "`miso status` names the CRDTs. Check the disk."

      - alert: MisoPrimaryUnavailable
        expr: miso_primary_unavailable == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Function {{ $labels.function }} is unavailable on {{ $labels.instance }}"
          description: "`miso primary` shows why {{ $labels.primary }} does not serve it."

      - alert: MisoPrimaryNeeded
        expr: miso_primary_needed == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Two nodes use {{ $labels.key }} of function {{ $labels.function }} as a {{ $labels.pattern }}"
          description: "That is not safe without a primary. Run `{{ $labels.remedy }}`."

      - alert: MisoNoStandby
        expr: max by (function) (miso_failover_roles{standby=""})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Function {{ $labels.function }} has no standby"
          description: "It cannot fail over. Start or reconnect another node with storage."

      - alert: MisoFailedOver
        expr: time() - max by (function) (miso_failover_last_timestamp_seconds > 0) < 900
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Function {{ $labels.function }} has failed over"
          description: "`miso primary` names the old primary. Check that machine."

      - alert: MisoVoterMissing
        expr: max by (voter) (miso_voter_voting) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Voter {{ $labels.voter }} does not vote"
          description: "Start or replace it before another voter fails."

      - alert: MisoVotersUnavailable
        expr: miso_voters_available == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} reaches no majority of the voters"
          description: "No failover is possible. `miso voters` names the missing voters."

      - alert: MisoCertificateEnds
        expr: miso_certificate_left_seconds < 30 * 86400
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: "Peers reject a node whose certificate has expired. Replace the certificate file; no restart is needed."

      - alert: MisoRefuses
        expr: sum by (instance, limit) (increase(miso_refusals_total[5m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is refusing requests because of {{ $labels.limit }}"
          description: "A function exceeds this limit and receives errors. Change the function, or raise the setting."

      - alert: MisoTriggerLags
        expr: max by (trigger) (miso_trigger_lag_seconds) > 300 unless max by (trigger) (miso_trigger_paused) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Trigger {{ $labels.trigger }} is over five minutes behind"
          description: "`miso trigger list` shows its last error. Check the receiver, or use larger batches."

      - alert: MisoTriggerStopped
        expr: max by (trigger) (miso_trigger_delivering) == 0 unless max by (trigger) (miso_trigger_paused) == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Trigger {{ $labels.trigger }} has no delivering node"
          description: "Start a node that has its function and may deliver."

      - alert: MisoTriggerDeadLetters
        expr: max by (trigger) (miso_trigger_dead_letters) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Trigger {{ $labels.trigger }} has dead letters"
          description: "Its receiver has rejected events. Fix it, and run `miso trigger retry`."

      - alert: MisoTriggerLostEntries
        expr: sum by (trigger) (increase(miso_trigger_trimmed_total[15m])) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Trigger {{ $labels.trigger }} has lost entries"
          description: "They were trimmed before their delivery. Raise MAXLEN, or let the trigger remove entries with --consume."
