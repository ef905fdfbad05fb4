{{- /* "monitoring" is a link to the server's own alert rules and dashboards. A packaged chart contains the files. */ -}}
{{- /* The servers know nothing of the CronJob, so this rule reads the series of kube-state-metrics. */ -}}
{{- define "baton.backupAlerts" -}}
{{- $cronJob := printf "{namespace=%q, cronjob=\"%s-backup\"}" .Release.Namespace (include "baton.name" .) -}}
name: baton-backup
rules:
  # Until the first success, the age is that of the CronJob. Without any series the rule fires too, since nobody would notice a failure.
  - alert: BackupStale
    expr: >-
      absent(time() - (max(kube_cronjob_status_last_successful_time{{ $cronJob }}) or max(kube_cronjob_created{{ $cronJob }}))
      < {{ int .Values.backup.maxAgeHours }} * 3600)
    for: 15m
    labels: {severity: warning, job: {{ include "baton.job" . | quote }}, namespace: {{ .Release.Namespace | quote }}}
    annotations:
      summary: No backup has succeeded in the last {{ int .Values.backup.maxAgeHours }} hours, or kube-state-metrics does not report the CronJob.
      runbook_url: docs/runbook/kubernetes.md#if-backups-fail
{{- end }}

{{- with .Values.monitoring.serviceMonitor }}
{{- if .enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: {{- include "baton.metadata" (list $ "" .labels) | nindent 2 }}
spec:
  # The headless Service also lists the members that are not ready.
  selector:
    matchLabels:
      {{- include "baton.releaseLabels" $ | nindent 6 }}
      app.kubernetes.io/component: members
  endpoints:
    - port: metrics
      path: /metrics
      interval: {{ .interval | quote }}
      relabelings:
        - {action: replace, targetLabel: job, replacement: {{ include "baton.job" $ | quote }}}
        # A pod gets a new address with each restart, but keeps its name.
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- end }}
{{- end }}
{{- with .Values.monitoring.prometheusRule }}
{{- if .enabled }}
{{- $rules := $.Files.Get "monitoring/alerts.yml" | required "The chart lacks monitoring/alerts.yml." | fromYaml }}
{{- range $rules.groups }}
  {{- range .rules }}
    {{- /* Other programs have metrics of the same names, and other releases have the same rules. */}}
    {{- $scoped := printf "(%s) and on (job) label_replace(vector(1), \"job\", %q, \"\", \"\")" (trim .expr) (include "baton.job" $) }}
    {{- $_ := set . "expr" $scoped }}
    {{- $_ := set . "labels" (merge (dict "namespace" $.Release.Namespace) (.labels | default dict)) }}
  {{- end }}
{{- end }}
{{- if $.Values.backup.enabled }}
  {{- $_ := set $rules "groups" (append $rules.groups (include "baton.backupAlerts" $ | fromYaml)) }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {{- include "baton.metadata" (list $ "" .labels) | nindent 2 }}
spec: {{- toYaml $rules | nindent 2 }}
{{- end }}
{{- end }}
{{- with .Values.monitoring.dashboards }}
{{- if .enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{- include "baton.metadata" (list $ "-dashboards" .labels) | nindent 2 }}
data:
  {{- range $path, $content := $.Files.Glob "monitoring/*.json" }}
  {{- /* Grafana's sidecar writes the dashboards of all ConfigMaps to one directory. */}}
  baton-{{ base $path }}: {{ toString $content | quote }}
  {{- else }}
  {{- fail "The chart lacks the dashboards in its directory 'monitoring'." }}
  {{- end }}
{{- end }}
{{- end }}
