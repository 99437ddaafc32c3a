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
            Its resources on {{ $labels.instance }} are locked, or were within the last five minutes. GET /actuator/transactions names the participant or
            service that it waits for. Restore that component; recovery then completes the branch.

      # The initiator reports this, because a called service that is down reports nothing.
      - alert: DistlockCommitUnconfirmed
        expr: distlock_transaction_unconfirmed_age_seconds > 30
        for: 15s # the age counts from the start of the transaction, so one failed attempt must not page
        labels:
          severity: critical
        annotations:
          summary: 'A commit of {{ $labels.instance }} is still failing after {{ $value | humanizeDuration }}'
          description: >-
            The rows of that branch can remain locked. GET /actuator/transactions names the service or participant. Restore it,
            and the commit completes. Despite its name, this alert does not count kept decisions, which the console labels
            "Unconfirmed". Runbook: "A service is down and rows are locked".

      # One alert for each pair of services, if no instance of the first reaches the second.
      - alert: DistlockServiceUnreachable
        expr: max without (instance) (distlock_transaction_service_reachable) == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.job }} cannot reach service {{ $labels.target }} or its database'
          description: >-
            Transactions that call it roll back, and the prepared branches of its transactions keep their locks.
            GET /actuator/health/transactions shows the cause. Runbook: "A service is down and rows are locked".

      - alert: DistlockLogUnreachable
        expr: distlock_transaction_log_reachable == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} cannot reach its decision log'
          description: >-
            It can neither commit nor recover transactions. Restore the database or the servers of the log {{ $labels.log }}.
            Runbook: "A database is down".

      # Business refusals count too. Set the share above your normal one. If another label separates your
      # environments, add it to both sums.
      - alert: DistlockRollbackRateHigh
        expr: |
          (
            sum by (cluster, namespace, job, name) (
              distlock_transaction_seconds_count{outcome="rolled-back"} unless distlock_transaction_seconds_count offset 5m
              or increase(distlock_transaction_seconds_count{outcome="rolled-back"}[5m])
            ) >= 10
          ) / sum by (cluster, namespace, job, name) (
            distlock_transaction_seconds_count unless distlock_transaction_seconds_count offset 5m
            or increase(distlock_transaction_seconds_count[5m])
          ) > 0.25
        labels:
          severity: warning
        annotations:
          summary: '{{ $value | humanizePercentage }} of the transactions "{{ $labels.name }}" roll back'
          description: >-
            GET /actuator/transactions lists their causes as "recent". Runbook: "Why did this order roll back?".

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
            stay in the database, and are delivered once the cause is fixed. Runbook: "A message broker is down".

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
