# Prometheus alert rules. VarveDown expects the scrape job to be named "varve".
groups:
  - name: varve
    rules:
      - alert: VarveDown
        expr: up{job="varve"} == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Prometheus cannot scrape the server. Check the process and the credentials.
      - alert: VarveNotReady
        expr: varve_ready == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The server cannot take writes. /readyz gives the reason.
      - alert: VarveBackgroundWritesFailing
        expr: varve_store_flush_failed == 1 or increase(varve_keyspace_failures_total[10m]) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Flushes or compactions fail. Check the disk and its free space.
      - alert: VarveMaintenanceFailed
        expr: varve_maintenance_failed == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The last {{ $labels.task }} failed. See the server's log.
      - alert: VarveHighLatency
        expr: histogram_quantile(0.99, rate(varve_request_duration_seconds_bucket[5m])) > 0.25
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The p99 latency is above 250 ms. Check the log sync time and the slow log.
      - alert: VarveWriteStalls
        expr: rate(varve_keyspace_stall_seconds_total[5m]) > 0.2
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Writes to {{ $labels.keyspace }} outpace the disk. Run varve doctor.
      - alert: VarveClientsNearLimit
        expr: varve_clients / varve_clients_limit > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Over 90% of max-clients is in use. Look for leaked connections.
      - alert: VarveClientsEvicted
        expr: increase(varve_connections_evicted_total[10m]) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Clients exceeded a buffer limit and were disconnected.
      - alert: VarveLoginFailures
        expr: increase(varve_logins_failed_total[5m]) > 20
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Many logins fail. The audit log lists their addresses.
