# promtool test rules tests/documentation/src/test/resources/prometheus/alerts.yml
rule_files:
  - ../../../../../../docs/prometheus-rules.yml

evaluation_interval: 30s

tests:
  - name: the first event of a counter is an alert, which ends
    interval: 1m
    input_series:
      - series: distlock_lost_total{instance="a", name="stock", store="redis", reason="process-stalled"}
        values: _x20 1x100
    promql_expr_test:
      - expr: count(ALERTS{alertname="DistlockLockLost", alertstate="firing"})
        eval_time: 19m
      - expr: count(ALERTS{alertname="DistlockLockLost", alertstate="firing"})
        eval_time: 21m
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="DistlockLockLost", alertstate="firing"})
        eval_time: 40m

  - name: a later event is an alert, and the time before it is not
    interval: 1m
    input_series:
      - series: distlock_lost_total{instance="a", name="stock", store="redis", reason="process-stalled"}
        values: 3x60 4x60
    promql_expr_test:
      - expr: count(ALERTS{alertname="DistlockLockLost", alertstate="firing"})
        eval_time: 50m
      - expr: count(ALERTS{alertname="DistlockLockLost", alertstate="firing"})
        eval_time: 65m
        exp_samples: [{value: 1}]

  - name: a store that fails is one alert for each process
    interval: 1m
    input_series:
      - series: distlock_acquire_seconds_count{instance="a", name="stock", store="redis", mode="exclusive", outcome="error", error="LockStoreException"}
        values: _x20 1 2 3 4 5 6
      - series: distlock_acquire_seconds_count{instance="a", name="prices", store="redis", mode="shared", outcome="error", error="LockStoreException"}
        values: _x20 1x10
      - series: distlock_acquire_seconds_count{instance="a", name="prices", store="redis", mode="shared", outcome="busy", error="none"}
        values: 1+1x30
    alert_rule_test:
      - alertname: DistlockStoreFails
        eval_time: 19m
      - alertname: DistlockStoreFails
        eval_time: 22m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a, store: redis, outcome: error}
            exp_annotations:
              summary: Lock acquisition is failing on store redis
              description: >-
                a cannot acquire locks. Check the distlock health indicator and the servers of the store. No restart or cleanup is
                needed after they recover.

  - name: a branch in doubt is an alert after a minute
    interval: 30s
    input_series:
      - series: distlock_transaction_in_doubt_age_seconds{instance="a", log="jdbc"}
        values: 0 30 60 90 0x20
    promql_expr_test:
      - expr: count(ALERTS{alertname="DistlockBranchInDoubt", alertstate="firing"})
        eval_time: 60s
      - expr: count(ALERTS{alertname="DistlockBranchInDoubt", alertstate="firing"})
        eval_time: 90s
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="DistlockBranchInDoubt", alertstate="firing"})
        eval_time: 7m

  - name: a restart that resets the age does not end the alert
    interval: 30s
    input_series:
      - series: distlock_transaction_in_doubt_age_seconds{instance="a", log="jdbc"}
        values: 0 30 60 90 stale _ 0 30 60 90
    promql_expr_test:
      - expr: count(ALERTS{alertname="DistlockBranchInDoubt", alertstate="firing"})
        eval_time: 150s
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="DistlockBranchInDoubt", alertstate="firing"})
        eval_time: 210s
        exp_samples: [{value: 1}]

  - name: a branch of a service that restarts every minute is an alert, and short waits under load are not
    interval: 15s
    input_series:
      - series: distlock_transaction_in_doubt_age_seconds{instance="restarting", log="jdbc"}
        values: 0 15 30 stale 0 15 30 stale 0 15 30 stale 0 15 30 stale
      - series: distlock_transaction_in_doubt_age_seconds{instance="busy", log="jdbc"}
        values: 2 2 2 15 30 45 2x10
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="DistlockBranchInDoubt", alertstate="firing"})
        eval_time: 210s
        exp_samples: [{labels: '{instance="restarting"}', value: 1}]

  - name: a heuristic outcome is an alert for a day, also after the end of its process
    interval: 10m
    input_series:
      - series: distlock_transaction_heuristic_total{instance="a", name="order", log="jdbc", participant="stock"}
        values: _x6 1x6 stale
    promql_expr_test:
      - expr: count(ALERTS{alertname="DistlockHeuristicOutcome", alertstate="firing"})
        eval_time: 50m
      - expr: count(ALERTS{alertname="DistlockHeuristicOutcome", alertstate="firing"})
        eval_time: 70m
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="DistlockHeuristicOutcome", alertstate="firing"})
        eval_time: 20h
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="DistlockHeuristicOutcome", alertstate="firing"})
        eval_time: 28h

  - name: a message outage is one alert for a service, outlasts a restart and ends, and a takeover is no alert
    interval: 15s
    input_series:
      - series: distlock_transaction_messages_pending_age_seconds{job="order", instance="a"}
        values: 0 15 30 45 60 stale _ 0 120 0x20
      - series: distlock_transaction_messages_pending_age_seconds{job="order", instance="b"}
        values: 0 14 29 44 stale
      - series: distlock_transaction_messages_pending_age_seconds{job="stock", instance="c"}
        values: 0 5 20 0x20
    alert_rule_test:
      - alertname: DistlockMessagesUndelivered
        eval_time: 30s
      - alertname: DistlockMessagesUndelivered
        eval_time: 60s
        exp_alerts: &undelivered
          - exp_labels: {severity: critical, job: order}
            exp_annotations:
              summary: A committed message of order has been undelivered for 1m 0s
              description: >-
                The broker is unavailable or rejects the message. GET /actuator/transactions shows the last error. Messages
                stay in the database, and are delivered once the cause is fixed. Runbook: "A message broker is down".
      - alertname: DistlockMessagesUndelivered
        eval_time: 90s
        exp_alerts: *undelivered
      - alertname: DistlockMessagesUndelivered
        eval_time: 5m

  - name: consensus
    interval: 1m
    input_series:
      - series: distlock_consensus_unknowns_total{instance="a"}
        values: 0x30 1x60
      - series: distlock_consensus_round_trip_seconds_count{instance="a", node="c", outcome="refused"}
        values: 0x30 1+1x60
      - series: distlock_consensus_round_trip_seconds_count{instance="b", node="c", outcome="refused"}
        values: 0x30 1+1x60
      - series: distlock_consensus_round_trip_seconds_count{instance="a", node="b", outcome="refused"}
        values: 3x90
    promql_expr_test:
      - expr: count by (alertname, node) (ALERTS{alertstate="firing"})
        eval_time: 30m
      - expr: count by (alertname, node) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{alertname="DistlockConsensusUnknown"}', value: 1}]
      - expr: count by (alertname, node) (ALERTS{alertstate="firing"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="DistlockConsensusNodeQuarantined", node="c"}', value: 1}]

  - name: kept decisions are no alert
    interval: 15s
    input_series:
      - series: distlock_transaction_unconfirmed{instance="a", log="jdbc"}
        values: 100x20
      - series: distlock_transaction_unconfirmed_age_seconds{instance="a", log="jdbc"}
        values: 0x20
    promql_expr_test:
      - expr: count(ALERTS)
        eval_time: 5m

  - name: a failing commit is an alert after 30 s
    interval: 15s
    input_series:
      - series: distlock_transaction_unconfirmed_age_seconds{instance="a", log="jdbc"}
        values: 0+15x8 0x10
    promql_expr_test:
      - expr: count(ALERTS{alertname="DistlockCommitUnconfirmed", alertstate="firing"})
        eval_time: 30s
      - expr: count(ALERTS{alertname="DistlockCommitUnconfirmed", alertstate="firing"})
        eval_time: 90s
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="DistlockCommitUnconfirmed", alertstate="firing"})
        eval_time: 3m

  - name: one failed attempt of a long transaction is no alert
    interval: 15s
    input_series:
      - series: distlock_transaction_unconfirmed_age_seconds{instance="a", log="jdbc"}
        values: 0x3 45 0x4
    promql_expr_test:
      - expr: count(ALERTS{alertname="DistlockCommitUnconfirmed", alertstate="firing"})
        eval_time: 1m

  - name: a service is unreachable only if no instance reaches it
    interval: 15s
    input_series:
      - series: distlock_transaction_service_reachable{job="order", instance="a", target="account"}
        values: 0x20
      - series: distlock_transaction_service_reachable{job="order", instance="b", target="account"}
        values: 1x7 0x12
    promql_expr_test:
      - expr: count(ALERTS{alertname="DistlockServiceUnreachable", alertstate="firing"})
        eval_time: 90s
      - expr: count(ALERTS{alertname="DistlockServiceUnreachable", alertstate="firing"})
        eval_time: 3m
        exp_samples: [{value: 1}]

  - name: a log that misses one ping is no alert
    interval: 15s
    input_series:
      - series: distlock_transaction_log_reachable{instance="a", log="jdbc"}
        values: NaN 1 0 1x4 0x12
    promql_expr_test:
      - expr: count(ALERTS{alertname="DistlockLogUnreachable", alertstate="firing"})
        eval_time: 30s
      - expr: count(ALERTS{alertname="DistlockLogUnreachable", alertstate="firing"})
        eval_time: 1m
      - expr: count(ALERTS{alertname="DistlockLogUnreachable", alertstate="firing"})
        eval_time: 3m
        exp_samples: [{value: 1}]

  - name: only a large share of rollbacks is an alert
    interval: 15s
    input_series:
      - series: distlock_transaction_seconds_count{job="order", instance="a", name="place", outcome="committed"}
        values: 0+20x40 800x20
      - series: distlock_transaction_seconds_count{job="order", instance="a", name="place", outcome="rolled-back"}
        values: 0+2x40 100+20x19
      - series: distlock_transaction_seconds_count{job="order", instance="a", name="rare", outcome="rolled-back"}
        values: 0x30 1x30
    promql_expr_test:
      - expr: count(ALERTS{alertname="DistlockRollbackRateHigh", alertstate="firing"})
        eval_time: 9m
      - expr: count(ALERTS{alertname="DistlockRollbackRateHigh", alertstate="firing"})
        eval_time: 12m
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="DistlockRollbackRateHigh", alertstate="firing"})
        eval_time: 21m

  - name: the rollbacks before the first scrape of their series count
    interval: 15s
    input_series:
      - series: distlock_transaction_seconds_count{job="order", instance="a", name="place", outcome="committed", error="none"}
        values: 0+10x80
      - series: distlock_transaction_seconds_count{job="order", instance="a", name="place", outcome="rolled-back", error="RemoteCallException"}
        values: _x40 122x40
    promql_expr_test:
      - expr: count(ALERTS{alertname="DistlockRollbackRateHigh", alertstate="firing"})
        eval_time: 11m
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="DistlockRollbackRateHigh", alertstate="firing"})
        eval_time: 16m

  - name: the commits of another environment do not hide rollbacks
    interval: 15s
    input_series:
      - series: distlock_transaction_seconds_count{namespace="eu", job="order", instance="a", name="place", outcome="committed"}
        values: 0+100x40
      - series: distlock_transaction_seconds_count{namespace="us", job="order", instance="b", name="place", outcome="rolled-back"}
        values: 0+10x40
    promql_expr_test:
      - expr: count by (namespace) (ALERTS{alertname="DistlockRollbackRateHigh", alertstate="firing"})
        eval_time: 9m
        exp_samples: [{labels: '{namespace="us"}', value: 1}]
