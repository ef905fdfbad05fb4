{{- /* Renders nothing. It rejects values that would lose data, contradict each other or have no effect. */ -}}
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
{{- if and .Values.console.enabled .Values.networkPolicy.enabled (not .Values.networkPolicy.consoleFrom) }}
  {{- fail "console.enabled needs networkPolicy.consoleFrom, or the NetworkPolicy would block every visitor." }}
{{- end }}
{{- if not (dig "limits" "memory" "" .Values.resources) }}
  {{- fail "resources.limits.memory is required, because the heap size is derived from it." }}
{{- end }}

{{- if and .Values.backup.enabled .Values.monitoring.prometheusRule.enabled (eq (int .Values.backup.maxAgeHours) 3) }}
  {{- if not (regexMatch `^(@hourly|\S+ +\*(/[12])?( +\*){3})$` .Values.backup.schedule) }}
    {{- fail "The alert BackupStale expects a backup every 3 hours. Set backup.maxAgeHours to suit backup.schedule, such as 26 for a daily backup." }}
  {{- end }}
{{- end }}

{{- /* Each row has a value, whether it is set, whether it can take effect, and what it needs for that. */}}
{{- with .Values }}
{{- range list
  (list "tls.clientAuth" (ne .tls.clientAuth "none") .tls.enabled "tls.enabled=true")
  (list "tls.allowPlaintext" .tls.allowPlaintext .tls.enabled "tls.enabled=true")
  (list "tls.certManager.extraDnsNames" .tls.certManager.extraDnsNames .tls.certManager.issuerRef "tls.certManager.issuerRef")
  (list "networkPolicy.clientsFrom" .networkPolicy.clientsFrom .networkPolicy.enabled "networkPolicy.enabled=true")
  (list "networkPolicy.metricsFrom" .networkPolicy.metricsFrom .networkPolicy.enabled "networkPolicy.enabled=true")
  (list "networkPolicy.consoleFrom" .networkPolicy.consoleFrom .networkPolicy.enabled "networkPolicy.enabled=true")
  (list "storage.log.size" (ne .storage.log.size "10Gi") .storage.log.enabled "storage.log.enabled=true")
  (list "storage.log.className" .storage.log.className .storage.log.enabled "storage.log.enabled=true")
  (list "backup.claimName" .backup.claimName .backup.enabled "backup.enabled=true")
  (list "serviceAccount.annotations" .serviceAccount.annotations .serviceAccount.create "serviceAccount.create=true")
  (list "console.ingress.host" .console.ingress.host .console.enabled "console.enabled=true")
  (list "console.ingress" (values .console.ingress | compact) .console.ingress.host "console.ingress.host")
  (list "nodeSpread" (eq .nodeSpread "required") (not .affinity.podAntiAffinity) "an empty affinity.podAntiAffinity")
  (list "zoneSpread" (eq .zoneSpread "required") (not .topologySpreadConstraints) "empty topologySpreadConstraints")
  (list "enabled" (eq (toString .enabled) "false") false "a parent chart that names it as the condition of this dependency") }}
  {{- if and (index . 1) (not (index . 2)) }}
    {{- fail (printf "%s would have no effect: it needs %s." (index . 0) (index . 3)) }}
  {{- end }}
{{- end }}
{{- end }}
{{- /* A subchart also receives the global values that are meant for its siblings, so it must accept them. */}}
{{- if not (contains "/charts/" .Template.BasePath) }}
  {{- range omit .Values.global "imageRegistry" "imagePullSecrets" "storageClass" "defaultStorageClass" | keys }}
    {{- fail (printf "global.%s would have no effect: values.yaml lists the global values of this chart." .) }}
  {{- end }}
{{- end }}

{{- if and .Values.networkPolicy.enabled (not .Values.networkPolicy.clientsFrom) }}
  {{- fail `networkPolicy.clientsFrom is empty. Clients need no credentials by default, so say who may connect.
For the pods of one namespace, here "shop":
  --set-json 'networkPolicy.clientsFrom=[{"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "shop"}}}]'
For everyone in the cluster:
  --set-json 'networkPolicy.clientsFrom=[{"namespaceSelector": {}}]'
For clients outside the cluster, add their addresses, such as {"ipBlock": {"cidr": "192.0.2.0/24"}}.` }}
{{- end }}

{{- /* lookup finds nothing under `helm template` and Argo CD. Each pod therefore repeats this check when it starts. */}}
{{- $live := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "baton.name" .) }}
{{- $to := int .Values.members }}
{{- $from := dig "metadata" "annotations" "baton.dev/members" $to $live | int }}
{{- $forced := eq (toString (get .Values.config "forceMembers")) "true" }}
{{- if and (le (mul 2 (min $from $to)) (max $from $to)) (not .Values.maintenance) (not $forced) }}
  {{- fail (printf "Refusing to change members from %d to %d in one step: the members that stay must be a majority of both sizes, or data could be lost. Add or remove two members at a time. To grow from one member or shrink to one, restore the data into an ensemble of the new size: see 'Kubernetes' in the runbook." $from $to) }}
{{- end }}
