# Alert rules for the file of `moult status ENV --metrics FILE`, written every five minutes, and for the jobs of prometheus.yml.
groups:
  - name: moult
    rules:
      # Two checks in a row must agree, so that a failover or a planned restart pages no one.
      - alert: MoultCritical
        expr: moult_finding{severity="critical"}
        for: 6m
        labels: { urgency: page }
        annotations:
          summary: '{{ $labels.environment }}/{{ $labels.cluster }}: {{ $labels.kind }} {{ $labels.subject }}'
      - alert: MoultWarning
        expr: moult_finding{severity="warning"}
        for: 30m
        labels: { urgency: ticket }
        annotations:
          summary: '{{ $labels.environment }}/{{ $labels.cluster }}: {{ $labels.kind }} {{ $labels.subject }}'
      # A cluster whose members all hang looks the same as one that the check cannot reach.
      - alert: MoultCannotTell
        expr: moult_check_exit_code == 1
        for: 11m
        labels: { urgency: page }
        annotations:
          summary: '{{ $labels.environment }}/{{ $labels.cluster }} cannot be checked'
      - alert: MoultCheckStale
        expr: time() - moult_check_timestamp_seconds > 40 * 60
        labels: { urgency: page }
        annotations:
          summary: 'The check of {{ $labels.environment }}/{{ $labels.cluster }} no longer runs'
      # The first part finds one missing file among several, for a day.
      - alert: MoultCheckMissing
        expr: >-
          (group by (environment, cluster) (last_over_time(moult_check_timestamp_seconds[1d]))
          unless on (environment, cluster) moult_check_timestamp_seconds)
          or absent(moult_check_timestamp_seconds)
        for: 15m
        labels: { urgency: page }
        annotations:
          summary: 'No check is reported for {{ or $labels.cluster "any cluster" }}'
      # An upgrade stops each member for a shorter time.
      - alert: MoultMemberDown
        expr: up{job=~"moult-.+"} == 0
        for: 5m
        labels: { urgency: page }
        annotations:
          summary: '{{ $labels.environment }}/{{ $labels.cluster }}: {{ $labels.node }} serves no metrics'
