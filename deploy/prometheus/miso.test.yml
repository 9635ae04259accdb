# promtool test rules miso.test.yml
rule_files: [miso.rules.yml]
evaluation_interval: 15s

tests:
  - name: a node is cut off for three minutes
    interval: 15s
    input_series:
      - series: 'miso_peer_reachable{instance="a:8558", peer="b", address="b:5001"}'
        values: "1x4 0x12 1x8"
      - series: 'miso_replication_behind_seconds{instance="a:8558", peer="b", address="b:5001"}'
        values: "0x4 0+15x12 0x8"
    alert_rule_test:
      - eval_time: 1m45s
        alertname: MisoNodeCutOff
        exp_alerts: []
      - eval_time: 3m
        alertname: MisoNodeCutOff
        exp_alerts:
          - exp_labels: {severity: warning, instance: "a:8558", peer: b, address: "b:5001"}
            exp_annotations:
              summary: "a:8558 cannot reach b (b:5001)"
              description: "Both nodes keep serving and converge when they reconnect. Check that the peer is running and that there is no network partition. If the peer was removed for good, no action is needed."
      - eval_time: 4m
        alertname: MisoBehind
        exp_alerts: []
      - eval_time: 5m
        alertname: MisoNodeCutOff
        exp_alerts: []

  - name: a link is open and slow
    interval: 15s
    input_series:
      - series: 'miso_peer_reachable{instance="a:8558", peer="b", address="b:5001"}'
        values: "1x20"
      - series: 'miso_replication_behind_seconds{instance="a:8558", peer="b", address="b:5001"}'
        values: "90x20"
    alert_rule_test:
      - eval_time: 1m
        alertname: MisoBehind
        exp_alerts: []
      - eval_time: 3m
        alertname: MisoBehind
        exp_alerts:
          - exp_labels: {severity: warning, instance: "a:8558", peer: b, address: "b:5001"}
            exp_annotations:
              summary: "b (b:5001) is lagging behind a:8558 by 1m 30s"
              description: "The nodes are connected, so one of them is overloaded or the peer's heap is full (see MisoHeapFull)."

  - name: two hubs see a shop offline for ten minutes, and then behind
    interval: 1m
    input_series:
      - series: 'miso_site_offline{instance="a:8558", site="shop-1", seen_from="cloud"}'
        values: "1x10 stale"
      - series: 'miso_site_offline{instance="b:8558", site="shop-1", seen_from="cloud"}'
        values: "1x10 stale"
      - series: 'miso_site_behind{instance="a:8558", site="shop-1", seen_from="cloud"}'
        values: "_x11 1x20"
    alert_rule_test:
      - eval_time: 4m
        alertname: MisoSiteOffline
        exp_alerts: []
      - eval_time: 6m
        alertname: MisoSiteOffline
        exp_alerts:
          - exp_labels: {severity: warning, site: shop-1, seen_from: cloud}
            exp_annotations:
              summary: "Site shop-1 is offline, as seen from site cloud"
              description: "Both sites keep serving and converge when they reconnect. Run `miso doctor` on a node of the child site."
      - eval_time: 12m
        alertname: MisoSiteOffline
        exp_alerts: []
      - eval_time: 20m
        alertname: MisoSiteBehind
        exp_alerts: []
      - eval_time: 28m
        alertname: MisoSiteBehind
        exp_alerts:
          - exp_labels: {severity: warning, site: shop-1, seen_from: cloud}
            exp_annotations:
              summary: "Site shop-1 is behind, as seen from site cloud"
              description: "The uplink works, but carries less than is written. Check the link, and MISO_UPLINK_BANDWIDTH in the child site."

  - name: heap, disk and limits
    interval: 1m
    input_series:
      - series: 'miso_heap_full{instance="a:8558"}'
        values: "0x2 1x30"
      - series: 'miso_function_full{instance="a:8558", function="cache"}'
        values: "0x2 1x30"
      - series: 'miso_function_full{instance="b:8558", function="cache"}'
        values: "0x2 1x30"
      - series: 'miso_heap_live_bytes{instance="a:8558"}'
        values: "90x30"
      - series: 'miso_heap_most_bytes{instance="a:8558"}'
        values: "100x30"
      - series: 'miso_storage_failing{instance="a:8558"}'
        values: "0x2 1x30"
      - series: 'miso_storage_damaged{instance="a:8558"}'
        values: "2x30"
      - series: 'miso_primary_unavailable{instance="a:8558", function="jobs", primary="b"}'
        values: "1x30"
      - series: 'miso_primary_needed{instance="a:8558", function="shop", key="mail", pattern="queue", remedy="miso primary shop a"}'
        values: "1x30"
      - series: 'miso_certificate_left_seconds{instance="a:8558"}'
        values: "864000x30"
      - series: 'miso_refusals_total{instance="a:8558", limit="miso.limits.value-bytes"}'
        values: "0+3x30"
      - series: 'miso_refusals_total{instance="b:8558", limit="miso.limits.value-bytes"}'
        values: "7x30"
    alert_rule_test:
      - eval_time: 2m
        alertname: MisoHeapFull
        exp_alerts: []
      - eval_time: 5m
        alertname: MisoHeapFull
        exp_alerts:
          - exp_labels: {severity: critical, instance: "a:8558"}
            exp_annotations:
              summary: "a:8558 has a full heap and rejects writes that need more memory"
              description: "Reads and removals continue. Give the node a larger heap, or delete data."
      - eval_time: 5m
        alertname: MisoFunctionIsFull
        exp_alerts:
          - exp_labels: {severity: critical, instance: "b:8558", function: cache}
            exp_annotations:
              summary: "b:8558 rejects writes that enlarge function cache"
              description: "Its quota is used up, or the disk is nearly full. Delete data, or provide more space."
      - eval_time: 10m
        alertname: MisoHeapFills
        exp_alerts: []
      - eval_time: 16m
        alertname: MisoHeapFills
        exp_alerts:
          - exp_labels: {severity: warning, instance: "a:8558"}
            exp_annotations:
              summary: "a:8558 has 90% of its heap in use"
              description: "When the heap is full, the node rejects writes that need more memory. Give it a larger heap, or delete data."
      - eval_time: 5m
        alertname: MisoStorageFailing
        exp_alerts:
          - exp_labels: {severity: critical, instance: "a:8558"}
            exp_annotations:
              summary: "a:8558 cannot write to its disk and rejects changes"
              description: "`miso status` shows the error. Reads continue."
      - eval_time: 30m
        alertname: MisoStorageDamaged
        exp_alerts:
          - exp_labels: {severity: critical, instance: "a:8558"}
            exp_annotations:
              summary: "a:8558 has damaged data that no peer has replaced"
              description: "`miso status` names the CRDTs. Check the disk."
      - eval_time: 5m
        alertname: MisoPrimaryUnavailable
        exp_alerts:
          - exp_labels: {severity: critical, instance: "a:8558", function: jobs, primary: b}
            exp_annotations:
              summary: "Function jobs is unavailable on a:8558"
              description: "`miso primary` shows why b does not serve it."
      - eval_time: 5m
        alertname: MisoPrimaryNeeded
        exp_alerts:
          - exp_labels: {severity: warning, instance: "a:8558", function: shop, key: mail, pattern: queue, remedy: miso primary shop a}
            exp_annotations:
              summary: "Two nodes use mail of function shop as a queue"
              description: "That is not safe without a primary. Run `miso primary shop a`."
      - eval_time: 5m
        alertname: MisoCertificateEnds
        exp_alerts:
          - exp_labels: {severity: warning, instance: "a:8558"}
            exp_annotations:
              summary: "The certificate of a:8558 expires in 10d 0h 0m 0s"
              description: "Peers reject a node whose certificate has expired. Replace the certificate file; no restart is needed."
      - eval_time: 10m
        alertname: MisoRefuses
        exp_alerts:
          - exp_labels: {severity: warning, instance: "a:8558", limit: miso.limits.value-bytes}
            exp_annotations:
              summary: "a:8558 is refusing requests because of miso.limits.value-bytes"
              description: "A function exceeds this limit and receives errors. Change the function, or raise the setting."

  - interval: 1m
    input_series:
      - series: 'miso_failover_roles{instance="a:8558", function="jobs", primary="a"}'
        values: "1x30"
      - series: 'miso_failover_roles{instance="a:8558", function="locks", primary="a", standby="c"}'
        values: "1x30"
      - series: 'miso_failover_last_timestamp_seconds{instance="a:8558", function="jobs"}'
        values: "60x30"
      - series: 'miso_failover_last_timestamp_seconds{instance="a:8558", function="locks"}'
        values: "0x30"
      - series: 'miso_voter_voting{instance="a:8558", voter="a"}'
        values: "1x30"
      - series: 'miso_voter_voting{instance="a:8558", voter="b"}'
        values: "0x30"
      - series: 'miso_voters_available{instance="a:8558"}'
        values: "0x30"
    alert_rule_test:
      - eval_time: 10m
        alertname: MisoNoStandby
        exp_alerts:
          - exp_labels: {severity: warning, function: jobs}
            exp_annotations:
              summary: "Function jobs has no standby"
              description: "It cannot fail over. Start or reconnect another node with storage."
      - eval_time: 10m
        alertname: MisoFailedOver
        exp_alerts:
          - exp_labels: {severity: warning, function: jobs}
            exp_annotations:
              summary: "Function jobs has failed over"
              description: "`miso primary` names the old primary. Check that machine."
      - eval_time: 10m
        alertname: MisoVoterMissing
        exp_alerts:
          - exp_labels: {severity: warning, voter: b}
            exp_annotations:
              summary: "Voter b does not vote"
              description: "Start or replace it before another voter fails."
      - eval_time: 10m
        alertname: MisoVotersUnavailable
        exp_alerts:
          - exp_labels: {severity: critical, instance: "a:8558"}
            exp_annotations:
              summary: "a:8558 reaches no majority of the voters"
              description: "No failover is possible. `miso voters` names the missing voters."
      - eval_time: 20m
        alertname: MisoFailedOver
        exp_alerts: []

  - interval: 1m
    input_series:
      - {series: 'miso_trigger_lag_seconds{trigger="sales"}', values: "400x20"}
      - {series: 'miso_trigger_delivering{trigger="sales"}', values: "0x20"}
      - {series: 'miso_trigger_paused{trigger="sales"}', values: "0x20"}
      - {series: 'miso_trigger_dead_letters{trigger="sales"}', values: "2x20"}
      - {series: 'miso_trigger_trimmed_total{trigger="sales"}', values: "0+1x20"}
      - {series: 'miso_trigger_lag_seconds{trigger="paused"}', values: "400x20"}
      - {series: 'miso_trigger_delivering{trigger="paused"}', values: "0x20"}
      - {series: 'miso_trigger_paused{trigger="paused"}', values: "1x20"}
      - {series: 'miso_trigger_dead_letters{trigger="paused"}', values: "0x20"}
      - {series: 'miso_trigger_trimmed_total{trigger="paused"}', values: "7x20"}
    alert_rule_test:
      - eval_time: 10m
        alertname: MisoTriggerLags
        exp_alerts:
          - exp_labels: {severity: warning, trigger: sales}
            exp_annotations:
              summary: "Trigger sales is over five minutes behind"
              description: "`miso trigger list` shows its last error. Check the receiver, or use larger batches."
      - eval_time: 10m
        alertname: MisoTriggerStopped
        exp_alerts:
          - exp_labels: {severity: critical, trigger: sales}
            exp_annotations:
              summary: "Trigger sales has no delivering node"
              description: "Start a node that has its function and may deliver."
      - eval_time: 10m
        alertname: MisoTriggerDeadLetters
        exp_alerts:
          - exp_labels: {severity: warning, trigger: sales}
            exp_annotations:
              summary: "Trigger sales has dead letters"
              description: "Its receiver has rejected events. Fix it, and run `miso trigger retry`."
      - eval_time: 10m
        alertname: MisoTriggerLostEntries
        exp_alerts:
          - exp_labels: {severity: critical, trigger: sales}
            exp_annotations:
              summary: "Trigger sales has lost entries"
              description: "They were trimmed before their delivery. Raise MAXLEN, or let the trigger remove entries with --consume."
