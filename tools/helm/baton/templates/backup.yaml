{{- define "baton.backupPod" -}}
{{- $root := index . 0 -}}
{{ include "baton.podSettings" $root }}
{{- /* The rest of the affinity keeps the servers apart, and could leave no node for this pod. */}}
{{- with $root.Values.affinity.nodeAffinity }}
affinity:
  nodeAffinity: {{- toYaml . | nindent 4 }}
{{- end }}
restartPolicy: Never
containers:
  - name: backup
    {{- include "baton.containerSettings" $root | nindent 4 }}
    command:
      - sh
      - -ec
      - |
        {{- $root.Files.Get "scripts/configure-cli.sh" | trim | nindent 8 }}
        {{- index . 1 | nindent 8 }}
    env:
      - name: BATON_CONNECT
        value: {{ include "baton.connectString" $root }}
      - {name: BATON_JAVA_OPTS, value: "-XX:MaxRAMPercentage=70"}
      {{- include "baton.cliEnv" $root | nindent 6 }}
    resources: {{- toYaml $root.Values.backup.resources | nindent 6 }}
    volumeMounts:
      - {name: backups, mountPath: /backups}
      {{- include "baton.mounts" $root | nindent 6 }}
volumes:
  - name: backups
    persistentVolumeClaim:
      claimName: {{ $root.Values.backup.claimName | quote }}
  {{- include "baton.volumes" $root | nindent 2 }}
{{- end }}

{{- define "baton.saveBackup" -}}
# Any member that is serving can send a snapshot.
for member in $(echo "$BATON_CONNECT" | tr , ' '); do
    baton backup save --connect "$member" --keep {{ .Values.backup.keep }} /backups && exit 0
done
exit 1
{{- end }}

{{- if .Values.backup.enabled }}
{{- $podMetadata := include "baton.podMetadata" (list . "backup" "backup" .Values.backup.podLabels .Values.backup.podAnnotations) }}
apiVersion: batch/v1
kind: CronJob
metadata: {{- include "baton.metadata" (list . "-backup") | nindent 2 }}
spec:
  schedule: {{ .Values.backup.schedule | quote }}
  suspend: {{ .Values.maintenance }}
  concurrencyPolicy: Forbid
  jobTemplate:
    metadata: {{- omit (include "baton.metadata" (list . "") | fromYaml) "name" "namespace" | toYaml | nindent 6 }}
    spec:
      backoffLimit: 2
      # A job that hangs would otherwise block all later ones.
      activeDeadlineSeconds: 3600
      template:
        metadata: {{- $podMetadata | nindent 10 }}
        spec:
          {{- include "baton.backupPod" (list . (include "baton.saveBackup" .)) | nindent 10 }}
{{- if .Values.maintenance }}
---
# Gives access to the backups during a restore.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "baton.name" . }}-backups
  namespace: {{ .Release.Namespace | quote }}
  {{- $podMetadata | nindent 2 }}
spec: {{- include "baton.backupPod" (list . (include "baton.idle" .)) | nindent 2 }}
{{- end }}
{{- end }}
