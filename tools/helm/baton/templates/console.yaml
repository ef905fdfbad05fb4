{{- if .Values.console.enabled }}
apiVersion: v1
kind: Service
metadata: {{- include "baton.metadata" (list . "-console") | nindent 2 }}
spec:
  # The console is needed most when there is no quorum, and then no pod is ready.
  publishNotReadyAddresses: true
  # Some pages show the member that serves them, so a visitor should stay with one.
  sessionAffinity: ClientIP
  selector: {{- include "baton.serverLabels" . | nindent 4 }}
  ports:
    - {name: http, port: 8080, targetPort: admin}
{{- with .Values.console.ingress }}
{{- if .host }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {{- include "baton.metadata" (list $ "-console" dict .annotations) | nindent 2 }}
spec:
  {{- with .className }}
  ingressClassName: {{ . | quote }}
  {{- end }}
  {{- if .tlsSecret }}
  tls:
    - hosts: [{{ .host | quote }}]
      secretName: {{ .tlsSecret | quote }}
  {{- end }}
  rules:
    - host: {{ .host | quote }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: {{ include "baton.name" $ }}-console
                port: {name: http}
{{- end }}
{{- end }}
{{- end }}
