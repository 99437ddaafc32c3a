# Alerts for applications that use distlock. See docs/operate/monitoring.md#alerts and docs/operate/runbook.md.
#
# Most distlock counters are created by their first event, which increase() misses. The rules therefore also match
# series that did not exist before.
groups:
  - name: distlock
    rules:
      - alert: DistlockLockLost
        expr: |
          increase(distlock_lost_total[10m]) > 0
          or distlock_lost_total unless distlock_lost_total offset 10m
        labels:
          severity: warning
        annotations:
          summary: 'A lock "{{ $labels.name }}" was lost while it was held'
          description: >-
            {{ $labels.instance }} lost it, reason: {{ $labels.reason }}. Check for long pauses (GC, CPU limits), short leases,
            a failover of the store {{ $labels.store }}, or a forced release.

      - alert: DistlockStoreFails
        expr: |
          count without (name, mode, error) (
            increase(distlock_acquire_seconds_count{outcome="error"}[5m]) > 0
            or distlock_acquire_seconds_count{outcome="error"} unless distlock_acquire_seconds_count{outcome="error"} offset 5m
          )
        labels:
          severity: critical
        annotations:
          summary: 'Lock acquisition is failing on store {{ $labels.store }}'
          description: >-
            {{ $labels.instance }} cannot acquire locks. Check the distlock health indicator and the servers of the store. No
            restart or cleanup is needed after they recover.

      # Except on PostgreSQL, a restart resets the age of an XA branch. The range keeps the alert firing across a restart,
      # and the second condition (above 10 s for a total of 90 s) covers a service that keeps restarting.
      - alert: DistlockBranchInDoubt
        expr: |
          max_over_time(distlock_transaction_in_doubt_age_seconds[5m]) > 60
          or (
            max_over_time(distlock_transaction_in_doubt_age_seconds[5m])
            and count_over_time((distlock_transaction_in_doubt_age_seconds > 10)[5m:15s]) >= 6
          )
        labels:
          severity: critical
        annotations:
          summary: 'A branch has been in doubt for at least {{ $value | humanizeDuration }}'
          description: >-
            Its resources on {{ $labels.instance }} remain locked. GET /actuator/transactions names the participant or
            service that it waits for. Restore that component; recovery then completes the branch.

      - alert: DistlockHeuristicOutcome
        expr: |
          increase(distlock_transaction_heuristic_total[1d]) > 0
          or last_over_time(distlock_transaction_heuristic_total[1d]) unless distlock_transaction_heuristic_total offset 1d
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.participant }} completed against the decision of transaction "{{ $labels.name }}"'
          description: >-
            The data of its participants is inconsistent. GET /actuator/transactions names the branch. Repair the data, then
            resolve the transaction with a POST of the decided outcome.

      # All instances of a service report the same table, so this is one alert per job. The threshold is above the time
      # that a takeover after a crash needs. The range covers a restart, after which the gauge is briefly zero.
      - alert: DistlockMessagesUndelivered
        expr: max without (instance) (max_over_time(distlock_transaction_messages_pending_age_seconds[2m])) > 30
        labels:
          severity: critical
        annotations:
          summary: 'A committed message of {{ $labels.job }} has been undelivered for {{ $value | humanizeDuration }}'
          description: >-
            The broker is unavailable or rejects the message. GET /actuator/transactions shows the last error. Messages
            stay in the database, and are delivered once the cause is fixed.

      - alert: DistlockConsensusUnknown
        expr: increase(distlock_consensus_unknowns_total[10m]) > 0
        labels:
          severity: critical
        annotations:
          summary: 'Register changes have an unknown outcome'
          description: >-
            Too few nodes responded to {{ $labels.instance }} in time. GET /actuator/consensus shows the state of each node.

      - alert: DistlockConsensusNodeQuarantined
        expr: sum without (instance) (increase(distlock_consensus_round_trip_seconds_count{outcome="refused"}[5m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'Consensus node {{ $labels.node }} responds but is excluded from the quorum'
          description: >-
            Another node failure may make the group unavailable. GET /actuator/consensus shows the reason. Most excluded nodes
            must be readmitted.
