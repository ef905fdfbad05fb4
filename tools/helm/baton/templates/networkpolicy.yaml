{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "baton.metadata" (list . "") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "baton.serverLabels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 2888}, {port: 3888}]
      from:
        - podSelector:
            matchLabels: {{- include "baton.serverLabels" . | nindent 14 }}
    # The command line in the server pods and in the backup pods.
    - ports: [{port: 2181}, {port: 8080}]
      from:
        - podSelector:
            matchLabels: {{- include "baton.releaseLabels" . | nindent 14 }}
    - ports: [{port: 2181}]
      from: {{- toYaml .Values.networkPolicy.clientsFrom | nindent 8 }}
    - ports: [{port: 7000}]
      {{- with .Values.networkPolicy.metricsFrom }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- with .Values.networkPolicy.consoleFrom }}
    - ports: [{port: 8080}]
      from: {{- toYaml . | nindent 8 }}
    {{- end }}
{{- end }}
