{{- if not .Values.auth.existingSecret }}
{{- $live := lookup "v1" "Secret" .Release.Namespace (include "baton.authSecret" .) }}
apiVersion: v1
kind: Secret
metadata:
  {{- include "baton.metadata" (list . "-auth") | nindent 2 }}
  annotations:
    # The volumes outlive the release, so their credentials do too.
    helm.sh/resource-policy: keep
# A tool that cannot look the Secret up generates new values each time. It then gets an error, instead of leaving the
# members with different secrets.
immutable: true
data:
  {{- range list "superPassword" "sessionSecret" }}
  {{ . }}: {{ dig "data" . (randAlphaNum 32 | b64enc) $live | quote }}
  {{- end }}
{{- end }}
