{{- if not .Values.auth.existingSecret }}
{{- $live := lookup "v1" "Secret" .Release.Namespace (include "baton.authSecret" .) }}
apiVersion: v1
kind: Secret
# The volumes outlive the release, so their credentials do too.
metadata: {{- include "baton.metadata" (list . "-auth" dict (dict "helm.sh/resource-policy" "keep")) | nindent 2 }}
# A tool that cannot look the Secret up generates new values each time. It then gets an error, instead of leaving the
# members with different secrets.
immutable: true
data:
  {{- range list "superPassword" "sessionSecret" }}
  {{ . }}: {{ dig "data" . (randAlphaNum 32 | b64enc) $live | quote }}
  {{- end }}
{{- end }}
