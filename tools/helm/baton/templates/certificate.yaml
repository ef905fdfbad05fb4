{{- with .Values.tls.certManager.issuerRef }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {{- include "baton.metadata" (list $ "") | nindent 2 }}
spec:
  secretName: {{ include "baton.name" $ }}-tls
  issuerRef: {{- toYaml . | nindent 4 }}
  commonName: {{ include "baton.name" $ }}
  # Members also use the certificate when they connect to each other.
  usages: [digital signature, key encipherment, server auth, client auth]
  privateKey:
    encoding: PKCS8
    rotationPolicy: Always
  dnsNames:
    - "*.{{ include "baton.memberDomain" $ }}"
    {{- range concat (include "baton.serviceNames" (list $ "") | splitList ",") $.Values.tls.certManager.extraDnsNames }}
    - {{ . | quote }}
    {{- end }}
    # For kubectl port-forward.
    - localhost
{{- end }}
