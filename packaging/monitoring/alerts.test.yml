# When alerts come and when not: `promtool test rules alerts.test.yml`, or `make monitoring-check`.
rule_files:
  - alerts.yml

evaluation_interval: 1m

tests:
  - name: A node that restarts is no alert, one that stays away is
    interval: 1m
    input_series:
      - series: up{job="hearth", cluster="north", instance="a"}
        values: 1 0 1x10
      - series: up{job="hearth", cluster="north", instance="b"}
        values: 1 0x10
    alert_rule_test:
      - alertname: HearthNodeDown
        eval_time: 2m
      - alertname: HearthNodeDown
        eval_time: 4m
        exp_alerts:
          - exp_labels: { severity: warning, job: hearth, cluster: north, instance: b }
            exp_annotations:
              summary: Node b does not answer
              description: The other nodes of cluster north read its lines as long as more than half of the voters are alive.
              action: "Start the node again (systemctl status hearth; journalctl -u hearth). If it runs, Prometheus shows under Status, Targets why it cannot read the node."

  - name: An election is no alert, a node without a leader is
    interval: 30s
    input_series:
      - series: hearth_cluster_has_leader{cluster="north", instance="a"}
        values: 1 0 1x20
      - series: hearth_cluster_has_leader{cluster="north", instance="b"}
        values: 1 1 0x20
    promql_expr_test:
      - expr: count(ALERTS{alertname="HearthNoLeader", alertstate="firing"})
        eval_time: 1m
      - expr: count(ALERTS{alertname="HearthNoLeader", alertstate="firing", instance="b"})
        eval_time: 3m
        exp_samples:
          - value: 1

  - name: A database that is away stays one alert when another node leads
    interval: 1m
    input_series:
      - series: hearth_database_up{cluster="north", instance="a"}
        values: 1 0 0 0 stale
      - series: hearth_database_up{cluster="north", instance="b"}
        values: _ _ _ _ 0x10 1x5
      - series: hearth_database_up{cluster="south", instance="c"}
        values: 1 0 0 1x20
    promql_expr_test:
      - expr: count(ALERTS{alertname="HearthDatabaseAway", alertstate="firing"})
        eval_time: 5m
      - expr: ALERTS{alertname="HearthDatabaseAway", alertstate="firing"}
        eval_time: 7m
        exp_samples:
          - labels: ALERTS{alertname="HearthDatabaseAway", alertstate="firing", cluster="north", severity="critical"}
            value: 1
      - expr: count(ALERTS{alertname="HearthDatabaseAway"})
        eval_time: 16m

  - name: Readings that wait are an alert of their own only while the database takes rows
    interval: 1m
    input_series:
      - series: hearth_spool_oldest_record_age_seconds{cluster="north", instance="a"}
        values: 0+60x60
      - series: hearth_database_up{cluster="north", instance="a"}
        values: 1x60
      - series: hearth_spool_oldest_record_age_seconds{cluster="south", instance="c"}
        values: 0+60x60
      - series: hearth_database_up{cluster="south", instance="c"}
        values: 0x60
    alert_rule_test:
      - alertname: HearthReadingsWait
        eval_time: 40m
        exp_alerts:
          - exp_labels: { severity: warning, cluster: north }
            exp_annotations:
              summary: Readings of cluster north reach the database 40m 0s late
              description: The database takes rows, but fewer than come. After an outage this is normal until the backlog is written.
              action: "If hearth_spool_records does not fall, look for what slows the database down: locks, its disk, other programs."

  - name: Many silent meters, lines that are down for long and lines without a node
    interval: 5m
    input_series:
      - series: hearth_meters_silent{cluster="north", instance="a"}
        values: 10x30
      - series: hearth_meters_silent{cluster="north", instance="b"}
        values: 0x30
      - series: hearth_meters_known{cluster="north", instance="a"}
        values: 100x30
      - series: hearth_meters_known{cluster="north", instance="b"}
        values: 60x30
      - series: hearth_lines_down{cluster="north", instance="a", reason="unreachable"}
        values: 2x30
      - series: hearth_lines_down{cluster="north", instance="b", reason="no-answer"}
        values: 1x30
      - series: hearth_lines_down{cluster="south", instance="c", reason="waits-for-turn"}
        values: 5x30
      - series: hearth_lines_unowned{cluster="north", instance="a"}
        values: 0 4x30
    promql_expr_test:
      - expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - labels: '{alertname="HearthLinesUnowned", cluster="north"}'
            value: 1
          - labels: '{alertname="HearthMetersSilent", cluster="north"}'
            value: 1
      - expr: count by (alertname, cluster) (ALERTS{alertstate="firing", alertname="HearthLinesDown"})
        eval_time: 70m
        exp_samples:
          - labels: '{alertname="HearthLinesDown", cluster="north"}'
            value: 1

  - name: What is lost or will be, in the database, on the disk, by the clock and the certificate
    interval: 5m
    input_series:
      - series: hearth_spool_used_ratio{cluster="north", instance="a"}
        values: 0.72x30
      - series: hearth_ledger_slots_unaccounted{cluster="north", instance="a"}
        values: 3x30
      - series: hearth_database_rollbacks_total{cluster="north", instance="a"}
        values: 0 1x30
      - series: hearth_database_rows_rejected_total{cluster="north", instance="a"}
        values: 0 2x30
      - series: hearth_spool_records_damaged_total{cluster="north", instance="a"}
        values: 1x30
      - series: hearth_clock_offset_seconds{cluster="north", instance="a"}
        values: -7x30
      # 30 days after the beginning of the test, which is at 0.
      - series: hearth_certificate_expiry_timestamp_seconds{cluster="north", instance="a"}
        values: 2592000x30
      - series: hearth_certificate_expiry_timestamp_seconds{cluster="north", instance="b"}
        values: 1728000x30
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 90m
        exp_samples:
          - labels: '{alertname="HearthSpoolFills", instance="a"}'
            value: 1
          - labels: '{alertname="HearthSlotsUnaccounted"}'
            value: 1
          - labels: '{alertname="HearthDatabaseRolledBack"}'
            value: 1
          - labels: '{alertname="HearthRowsRejected"}'
            value: 1
          - labels: '{alertname="HearthSpoolDamaged", instance="a"}'
            value: 1
          - labels: '{alertname="HearthClockOff", instance="a"}'
            value: 1
          - labels: '{alertname="HearthCertificateEnds", instance="b"}'
            value: 1

  - name: A backup of any node counts, and a plant that is backed up by other means needs none
    interval: 1m
    input_series:
      - series: hearth_backup_timestamp_seconds{cluster="north", instance="a"}
        values: 0x180
      - series: hearth_backup_timestamp_seconds{cluster="north", instance="b"}
        values: 3600x180
      - series: hearth_backup_max_age_seconds{cluster="north", instance="a"}
        values: 3600x180
      - series: hearth_backup_timestamp_seconds{cluster="south", instance="c"}
        values: 0x180
      - series: hearth_backup_max_age_seconds{cluster="south", instance="c"}
        values: 0x180
      - series: hearth_backups_unreadable{cluster="north", instance="b"}
        values: 0x120 2x60
    alert_rule_test:
      - alertname: HearthBackupOverdue
        eval_time: 2h
      - alertname: HearthBackupOverdue
        eval_time: 3h
        exp_alerts:
          - exp_labels: { severity: critical, cluster: north }
            exp_annotations:
              summary: Cluster north has no recent backup
              description: Its newest readable backup is overdue, or there is none.
              action: "Run `hearth status`: it says why. If the plant is backed up by other means, set backup.external."
      - alertname: HearthBackupUnreadable
        eval_time: 2h
      - alertname: HearthBackupUnreadable
        eval_time: 3h
        exp_alerts:
          - exp_labels: { severity: warning, cluster: north, instance: b }
            exp_annotations:
              summary: 2 backups of node b are damaged
              description: A restore cannot use them.
              action: "Check the disk of backup.dir, and delete the files that `hearth status` names."
