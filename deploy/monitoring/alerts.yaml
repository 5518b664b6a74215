# Alert rules for Prometheus: list this file in rule_files. Scrape all coordinators of a cluster in one Prometheus job.
# The labels cluster, namespace and job together identify a Synod cluster, so every rule keeps them. Only job is required.
groups:
  - name: synod
    rules:
      - alert: SynodNoLeader
        expr: max by (cluster, namespace, job) (synod_leader) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'No coordinator leads: nothing is decided, and no notification is sent.'
          description: 'Begin with: synod cluster status'
      - alert: SynodUnreachable
        # A cluster is expected to answer if it has answered within a day, or if its job has one of the usual names.
        # The last line covers a Prometheus that knows no cluster at all.
        expr: |
          (
            group by (cluster, namespace, job) (last_over_time(synod_leader[1d]))
            or max by (cluster, namespace, job) (up{job=~"synod|.*synod.*-coordinator"}) == 0
          )
          unless on (cluster, namespace, job) synod_leader
          or on () absent(synod_leader)
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: 'No coordinator answers Prometheus.'
          description: 'Begin with: synod cluster status'
      - alert: SynodMemberAway
        expr: min by (cluster, namespace, job, peer) (synod_peer_silent_seconds) > 10
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: 'Coordinator {{ $labels.peer }} is not heard by the others.'
          description: 'Begin with: synod cluster status'
      - alert: SynodDiskUnwell
        expr: synod_disk_state{state!="ok"} == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The disk of {{ $labels.instance }} is {{ $labels.state }}.'
          description: 'Begin with: synod cluster status'
      - alert: SynodNoWorkers
        expr: |
          max by (cluster, namespace, job) (synod_workers{state="online"}) == 0
          and max by (cluster, namespace, job) (synod_jobs{state="ready"} + synod_child_jobs{state="ready"}) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'Jobs are ready, and no worker is there.'
          description: 'Begin with: synod worker list'
      - alert: SynodQueueWaits
        expr: |
          max by (cluster, namespace, job, queue) (synod_queue_head_wait_seconds) > 900
          unless max by (cluster, namespace, job, queue) (synod_queue_paused) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Jobs of the queue {{ $labels.queue }} wait for more than 15 minutes.'
          description: 'Begin with: synod queue show {{ $labels.queue }}'
      - alert: SynodJobsFail
        expr: |
          sum by (cluster, namespace, job, queue) (rate(synod_jobs_finished_total{outcome=~"failed|expired"}[15m]))
          / sum by (cluster, namespace, job, queue) (rate(synod_jobs_finished_total[15m])) > 0.1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'More than a tenth of the jobs of the queue {{ $labels.queue }} fail.'
          description: 'Begin with: synod queue dead-letters {{ $labels.queue }}'
      - alert: SynodScheduleFailed
        expr: max by (cluster, namespace, job, schedule) (synod_schedule_failed) == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'The last job of the schedule {{ $labels.schedule }} failed.'
          description: 'Begin with: synod schedule logs {{ $labels.schedule }}'
      - alert: SynodScheduleLate
        expr: max by (cluster, namespace, job, schedule) (synod_schedule_late) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The schedule {{ $labels.schedule }} is late.'
          description: 'Begin with: synod schedule show {{ $labels.schedule }}'
      - alert: SynodScheduleMissed
        expr: max by (cluster, namespace, job, schedule) (delta(synod_schedule_missed_times[1h])) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'The schedule {{ $labels.schedule }} has missed times.'
          description: 'Begin with: synod schedule ledger {{ $labels.schedule }}'
      - alert: SynodNotificationsUnsent
        expr: max by (cluster, namespace, job, notification) (synod_notification_unsent_messages) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'Messages of the notification {{ $labels.notification }} do not arrive.'
          description: 'Begin with: synod notify list'
      - alert: SynodBacklogNearLimit
        expr: |
          max by (cluster, namespace, job) (synod_backlog_jobs / synod_backlog_max_jobs) >= 0.8
          or max by (cluster, namespace, job) (synod_backlog_used_bytes / synod_backlog_budget_bytes) >= 0.8
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'Unfinished jobs are near a limit, at which new jobs are refused.'
          description: 'Begin with: synod cluster backlog'
      - alert: SynodBacklogNearMemory
        expr: synod_backlog_used_bytes / synod_memory_limit_bytes >= 0.5
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'Unfinished jobs take half of the memory of {{ $labels.instance }}.'
          description: 'Begin with: synod cluster backlog'
      - alert: SynodIdempotencyKeysNearLimit
        expr: max by (cluster, namespace, job) (synod_idempotency_keys{kind="user"} / synod_idempotency_max_keys{kind="user"}) >= 0.7
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'Idempotency keys are near the limit at which requests with new keys are refused.'
          description: 'Begin with: synod cluster status'
      - alert: SynodReservedKeysNearLimit
        expr: max by (cluster, namespace, job) (synod_reserved_keys / synod_reserved_max_keys) >= 0.8
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'Reserved unique keys are near the limit at which jobs with new keys are refused.'
          description: 'Begin with: synod cluster status'
      - alert: SynodIdempotencyKeysDropped
        expr: max by (cluster, namespace, job, queue, kind) (synod_idempotency_problem) == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'The queue {{ $labels.queue }} has lost idempotency keys early, so a repeated request may create a second job.'
          description: 'Begin with: synod cluster status'
      - alert: SynodClusterTimeWrong
        expr: abs(synod_cluster_time_offset_seconds) > 60
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'Cluster time is far from the clock of {{ $labels.instance }}.'
          description: 'Begin with: synod cluster status'
      - alert: SynodComponentDegraded
        expr: synod_component_degraded_since_timestamp_seconds > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'The component {{ $labels.component }} of {{ $labels.instance }} is degraded.'
          description: 'Begin with: synod cluster status'
      - alert: SynodBackupFailed
        expr: max by (cluster, namespace, job) (synod_backup_failed) == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'The last backup failed, or is overdue.'
          description: 'Begin with: synod cluster status'
      - alert: SynodCertificateEnds
        expr: synod_certificate_expires_timestamp_seconds - time() < 7 * 86400
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: 'The certificate of {{ $labels.instance }} ends within a week.'
          description: 'Begin with: synod cluster status'
