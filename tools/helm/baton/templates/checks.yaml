{{- /* Renders nothing. It rejects values that would lose data or contradict each other. */ -}}
{{- $name := include "baton.name" . }}
{{- if not (regexMatch "^[a-z]([-a-z0-9]*[a-z0-9])?$" $name) }}
  {{- fail (printf "%q is not a valid name for a Service. Choose a release name or a fullnameOverride that starts with a letter and contains only lowercase letters, digits and hyphens." $name) }}
{{- end }}

{{- range $key, $value := .Values.config }}
  {{- /* Such an entry would bypass the checks below. A final backslash would swallow the next option. */}}
  {{- if or (regexMatch `[\s=:\\]` $key) (regexMatch `[\r\n]|\\$` (toString $value)) }}
    {{- fail (printf "The config entry %q must be one line of zoo.cfg. Its name cannot contain white space, '=', ':' or a backslash, and its value cannot contain a line break or end with a backslash." $key) }}
  {{- end }}
  {{- $key = trimPrefix "zookeeper." $key }}
  {{- if regexMatch "^(reconfigEnabled|dynamicConfigFile|membershipOwner|standaloneEnabled|(server|group|weight)\\..*)$" $key }}
    {{- fail (printf "config.%s is not allowed: the chart owns the membership. Change the value 'members' instead." $key) }}
  {{- end }}
  {{- if has $key (list "dataDir" "dataLogDir" "clientPort" "secureClientPort" "admin.serverPort" "metricsProvider.httpPort" "metricsProvider.className") }}
    {{- fail (printf "config.%s is not allowed: the chart's volumes, Services and probes depend on it." $key) }}
  {{- end }}
  {{- if has $key (list "sessionSecret" "DigestAuthenticationProvider.superDigest") }}
    {{- fail (printf "config.%s is not allowed: use auth.existingSecret instead." $key) }}
  {{- end }}
{{- end }}

{{- $sources := compact (list .Values.tls.existingSecret .Values.tls.certManager.issuerRef) }}
{{- if ne (len $sources) (ternary 1 0 .Values.tls.enabled) }}
  {{- fail "TLS needs tls.enabled=true and exactly one of tls.existingSecret and tls.certManager.issuerRef." }}
{{- end }}
{{- if and .Values.backup.enabled (not .Values.backup.claimName) }}
  {{- fail "backup.enabled needs backup.claimName, an existing PersistentVolumeClaim for the backups." }}
{{- end }}
{{- if and .Values.console.ingress.host (not .Values.console.enabled) }}
  {{- fail "console.ingress.host needs console.enabled=true." }}
{{- end }}
{{- if and .Values.console.enabled .Values.networkPolicy.enabled (not .Values.networkPolicy.consoleFrom) }}
  {{- fail "console.enabled needs networkPolicy.consoleFrom, or the NetworkPolicy would block every visitor." }}
{{- end }}
{{- if not (dig "limits" "memory" "" .Values.resources) }}
  {{- fail "resources.limits.memory is required, because the heap size is derived from it." }}
{{- end }}

{{- /* lookup finds nothing under `helm template` and Argo CD. Each pod therefore repeats this check when it starts. */}}
{{- $live := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "baton.name" .) }}
{{- $to := int .Values.members }}
{{- $from := dig "metadata" "annotations" "baton.dev/members" $to $live | int }}
{{- $forced := eq (toString (get .Values.config "forceMembers")) "true" }}
{{- if and (le (mul 2 (min $from $to)) (max $from $to)) (not .Values.maintenance) (not $forced) }}
  {{- fail (printf "Refusing to change members from %d to %d in one step: the members that stay must be a majority of both sizes, or data could be lost. Add or remove two members at a time. To grow from one member or shrink to one, restore the data into an ensemble of the new size: see 'Kubernetes' in the runbook." $from $to) }}
{{- end }}
