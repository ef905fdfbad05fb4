{{- with .Values.serviceAccount }}
{{- if .create }}
{{- $metadata := include "baton.metadata" (list $ "" dict .annotations) | fromYaml }}
apiVersion: v1
kind: ServiceAccount
metadata: {{- set $metadata "name" (include "baton.serviceAccount" $) | toYaml | nindent 2 }}
automountServiceAccountToken: {{ .automountServiceAccountToken }}
{{- end }}
{{- end }}
