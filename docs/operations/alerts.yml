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
      - alert: VarveSqlClientsNearLimit
        expr: varve_sql_clients / varve_sql_clients_limit > 0.9
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Over 90% of max-sql-clients is in use. Look for leaked connections.
      - alert: VarveHttpClientsNearLimit
        expr: varve_http_clients / varve_http_clients_limit > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Over 90% of the HTTP connections are in use.
      - alert: VarveRoleNearLimit
        expr: varve_role_clients / varve_role_clients_limit > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A role uses over 90% of its CONNECTION LIMIT.
      - alert: VarveLockWaits
        expr: varve_sql_lock_wait_oldest_seconds > 5 or increase(varve_incidents_total{kind="lock_timeout"}[5m]) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Sessions wait long for locks. The log names the holders.
      - alert: VarveDeadlocks
        expr: increase(varve_incidents_total{kind="deadlock"}[10m]) > 5
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Transactions deadlock repeatedly. The log has their statements.
      - alert: VarveOldTransaction
        expr: varve_sql_transaction_oldest_seconds > 3600
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: A transaction has been open or prepared for over an hour.
      - alert: VarveStorageErrors
        expr: increase(varve_incidents_total{kind=~"disk_full|io_error"}[5m]) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The disk is full or fails. See the log.
      - alert: VarveSlotLag
        expr: varve_slot_lag_bytes > 1e9 or varve_slot_lost == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The consumer of a replication slot is far behind, or has lost its changes.
      - alert: VarveSubscriptionDown
        expr: varve_subscription_up == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A subscription applies no changes. See the log.
      - alert: VarveReplicaLag
        expr: varve_cluster_lag_entries > 10000 or varve_site_lag_seconds > 60
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A replica or the second site is behind.
      - alert: VarveDeviceLag
        expr: varve_device_lag_seconds > 86400
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A device has not caught up for a day.
      - alert: VarveBackupLate
        expr: varve_maintenance_age_seconds > 2 * varve_maintenance_interval_seconds + 60
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: A backup or the archive of the log is overdue.
      - alert: VarveReloadFailed
        expr: varve_reload_failed == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The configuration or a certificate is invalid, and a restart would fail.
