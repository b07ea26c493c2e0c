# Alerts for hearth. Each one means that somebody has to do something, and `action` says what.
# severity: critical - readings are missing, or soon will be; warning - within a few days.
groups:
  - name: hearth
    rules:
      - alert: HearthNodeDown
        expr: up{job="hearth"} == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }} does not answer"
          description: "The other nodes of cluster {{ $labels.cluster }} read its lines as long as more than half of the voters are alive."
          action: "Start the node again (systemctl status hearth; journalctl -u hearth). If it runs, Prometheus shows under Status, Targets why it cannot read the node."

      - alert: HearthNoLeader
        expr: hearth_cluster_has_leader == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Node {{ $labels.instance }} is cut off from its cluster"
          description: "It knows no leader, and reads no meter. If this is so on all nodes, fewer than half of the voters can reach one another."
          action: "Start the nodes that are down, and repair the network between the nodes."

      - alert: HearthDatabaseAway
        expr: max by (cluster) (hearth_database_up) == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Cluster {{ $labels.cluster }} cannot write to its database"
          description: "Meters are still read. Their readings wait on the disks of the nodes, and are written when the database is back."
          action: "Run `hearth status`: it says why. Repair the database before the disks are full (hearth_spool_used_ratio)."

      - alert: HearthReadingsWait
        expr: |
          max by (cluster) (hearth_spool_oldest_record_age_seconds) > 900
            and max by (cluster) (hearth_database_up) == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Readings of cluster {{ $labels.cluster }} reach the database {{ $value | humanizeDuration }} late"
          description: "The database takes rows, but fewer than come. After an outage this is normal until the backlog is written."
          action: "If hearth_spool_records does not fall, look for what slows the database down: locks, its disk, other programs."

      - alert: HearthSpoolFills
        expr: hearth_spool_used_ratio > 0.7
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The spool of node {{ $labels.instance }} is {{ $value | humanizePercentage }} full"
          description: "From 85 % on the node reads fewer meters."
          action: "Repair the database, or raise spool.max_bytes and spool.max_age if the disk has room."

      - alert: HearthMetersSilent
        expr: sum by (cluster) (hearth_meters_silent) / sum by (cluster) (hearth_meters_known) > 0.05
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value | humanizePercentage }} of the meters of cluster {{ $labels.cluster }} do not answer"
          description: "Their last slots ended without a reading."
          action: "Run `hearth status`: it lists what the silent meters have in common, and what to do."

      - alert: HearthLinesDown
        expr: sum by (cluster) (hearth_lines_down{reason!~"waits-for-turn|no-lease"}) > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} lines of cluster {{ $labels.cluster }} cannot be read"
          description: "None of the meters on these lines is read."
          action: "Run `hearth line list --down`: it shows each line, since when and why."

      - alert: HearthLinesUnowned
        expr: max by (cluster) (hearth_lines_unowned) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} lines of cluster {{ $labels.cluster }} have no node"
          description: "Nobody reads them: no living node has the labels that they require, or the clocks of these nodes are off."
          action: "Run `hearth status`: it names the missing label or the node."

      - alert: HearthSlotsUnaccounted
        expr: max by (cluster) (hearth_ledger_slots_unaccounted) > 0
        for: 30m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} due readings of cluster {{ $labels.cluster }} are neither stored nor marked as missed"
          description: "Something took rows out of the database."
          action: "List them as docs/reference/ledger.md shows, and find out who deleted rows, or which backup was restored."

      - alert: HearthDatabaseRolledBack
        expr: sum by (cluster) (increase(hearth_database_rollbacks_total[6h])) > 0
        labels:
          severity: critical
        annotations:
          summary: "The database of cluster {{ $labels.cluster }} went back to an earlier state"
          description: "A dump was loaded, or a replica that lagged was promoted. The spools are replayed."
          action: "`hearth status` says what was replayed and what is lost (docs/operate/recovery.md)."

      - alert: HearthRowsRejected
        expr: sum by (cluster) (increase(hearth_database_rows_rejected_total[6h])) > 0
        labels:
          severity: warning
        annotations:
          summary: "The database of cluster {{ $labels.cluster }} has refused rows for good"
          description: "They were put into the table `rejected`, and are missing from the readings."
          action: "Look at the table `rejected`: each row has its error."

      - alert: HearthSpoolDamaged
        expr: hearth_spool_records_damaged_total > 0
        labels:
          severity: warning
        annotations:
          summary: "The disk of node {{ $labels.instance }} has damaged {{ $value }} records"
          description: "The slots of these readings are marked as missed. The alert ends when the node is started again."
          action: "Check the disk, then restart the node."

      - alert: HearthBackupOverdue
        expr: |
          time() - max by (cluster) (hearth_backup_timestamp_seconds)
            > (max by (cluster) (hearth_backup_max_age_seconds) > 0)
        for: 30m
        labels:
          severity: critical
        annotations:
          summary: "Cluster {{ $labels.cluster }} has no recent backup"
          description: "Its newest readable backup is overdue, or there is none."
          action: "Run `hearth status`: it says why. If the plant is backed up by other means, set backup.external."

      - alert: HearthBackupUnreadable
        expr: hearth_backups_unreadable > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} backups of node {{ $labels.instance }} are damaged"
          description: "A restore cannot use them."
          action: "Check the disk of backup.dir, and delete the files that `hearth status` names."

      - alert: HearthClockOff
        expr: abs(hearth_clock_offset_seconds) > 5
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The clock of node {{ $labels.instance }} is off by {{ $value | humanizeDuration }}"
          description: "If it is off by more than 30 s, the node gets no lines."
          action: "Set it right: `timedatectl set-ntp true`, `chronyc tracking`."

      - alert: HearthCertificateEnds
        expr: hearth_certificate_expiry_timestamp_seconds - time() < 21 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "The certificate of node {{ $labels.instance }} ends in {{ $value | humanizeDuration }}"
          description: "Nodes renew their certificates 60 days before the end: this one could not. After the end the others refuse it."
          action: "Look for `certificate` in the log of the node. Run `hearth authority list`."
