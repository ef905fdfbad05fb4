{{/* 44 characters leave room for the suffixes of the CronJob and of the StatefulSet's revision label. */}}
{{- define "baton.name" -}}
{{- $default := ternary .Release.Name (printf "%s-baton" .Release.Name) (contains "baton" .Release.Name) -}}
{{- default $default .Values.fullnameOverride | trunc 44 | trimSuffix "-" -}}
{{- end }}

{{/* Selectors and volume claim templates are immutable, so these labels must never depend on a version. */}}
{{- define "baton.releaseLabels" -}}
app.kubernetes.io/name: baton
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "baton.serverLabels" -}}
{{ include "baton.releaseLabels" . }}
app.kubernetes.io/component: server
{{- end }}

{{- define "baton.labels" -}}
{{ include "baton.releaseLabels" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{/* Takes the chart's own labels as YAML, followed by maps from the values, of which a later one overrides an earlier one. */}}
{{- define "baton.mergeLabels" -}}
{{- $own := first . | fromYaml }}
{{- $all := deepCopy $own }}
{{- range rest . }}
  {{- range $key, $value := . }}
    {{- if and (hasKey $own $key) (ne (get $own $key) $value) }}
      {{- fail (printf "The label %s cannot be changed, because the chart sets it." $key) }}
    {{- end }}
    {{- $_ := set $all $key $value }}
  {{- end }}
{{- end }}
{{- toYaml $all }}
{{- end }}

{{/* Takes the root context and the suffix of the name, and optionally the resource's own labels and annotations. */}}
{{- define "baton.metadata" -}}
{{- $root := index . 0 -}}
{{- $optional := concat (slice . 2) (list dict dict) -}}
name: {{ include "baton.name" $root }}{{ index . 1 }}
namespace: {{ $root.Release.Namespace | quote }}
labels: {{- include "baton.mergeLabels" (list (include "baton.labels" $root) $root.Values.commonLabels (index $optional 0)) | nindent 2 }}
{{- with mergeOverwrite dict $root.Values.commonAnnotations (index $optional 1) }}
annotations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* Takes the root context, the component, the name of the main container, and more labels and annotations. */}}
{{- define "baton.podMetadata" -}}
{{- $root := index . 0 -}}
{{- $own := printf "%s\napp.kubernetes.io/component: %s" (include "baton.releaseLabels" $root) (index . 1) -}}
{{- /* The runbook's kubectl commands name no container, and a mesh may put its own first. */ -}}
{{- $main := dict "kubectl.kubernetes.io/default-container" (index . 2) -}}
labels: {{- include "baton.mergeLabels" (list $own $root.Values.commonLabels $root.Values.podLabels (index . 3)) | nindent 2 }}
annotations: {{- mergeOverwrite $main $root.Values.commonAnnotations $root.Values.podAnnotations (index . 4) | toYaml | nindent 2 }}
{{- end }}

{{- define "baton.domain" -}}
{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "baton.memberDomain" -}}
{{ include "baton.name" . }}-members.{{ include "baton.domain" . }}
{{- end }}

{{/* Takes the root context and the suffix of a Service, and returns its DNS names separated by commas. */}}
{{- define "baton.serviceNames" -}}
{{- $root := index . 0 -}}
{{- $name := print (include "baton.name" $root) (index . 1) -}}
{{ $name }},{{ $name }}.{{ $root.Release.Namespace }},{{ $name }}.{{ $root.Release.Namespace }}.svc,{{ $name }}.{{ include "baton.domain" $root }}
{{- end }}

{{- define "baton.connectString" -}}
{{- range $i := until (int .Values.members) -}}
{{ if $i }},{{ end }}{{ include "baton.name" $ }}-{{ $i }}.{{ include "baton.memberDomain" $ }}:2181
{{- end -}}
{{- end }}

{{- define "baton.pods" -}}
{{ add .Values.members (ternary 2 0 .Values.keepRetiredPods) }}
{{- end }}

{{/* The Prometheus job. The alert rules group by it, so it must differ between ensembles. */}}
{{- define "baton.job" -}}
{{ .Release.Namespace }}/{{ include "baton.name" . }}
{{- end }}

{{- define "baton.tlsOnly" -}}
{{ if and .Values.tls.enabled (not .Values.tls.allowPlaintext) }}true{{ end }}
{{- end }}

{{/* zoo.cfg without the server entries, which scripts/configure-server.sh adds. */}}
{{- define "baton.config" -}}
{{- $config := dict
  "tickTime" 2000 "initLimit" 10 "syncLimit" 5
  "autopurge.purgeInterval" 1 "autopurge.snapRetainCount" 3
  "4lw.commands.whitelist" "srvr,mntr,conf,ruok"
  "admin.displayName" (printf "%s/%s" .Release.Namespace .Release.Name)
  "dataDir" "/var/lib/baton"
  "standaloneEnabled" false "quorumListenOnAllIPs" true
  "membershipOwner" "helm" "joinUnlisted" true "moveLeaderOnStop" true "protectRoot" true
  "sessionSecretPath" "/etc/baton-auth/sessionSecret"
  "DigestAuthenticationProvider.superPasswordPath" "/etc/baton-auth/superPassword"
  "metricsProvider.className" "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider" -}}
{{- if .Values.storage.log.enabled }}
  {{- $_ := set $config "dataLogDir" "/var/lib/baton-log" }}
{{- end }}
{{- if or .Values.console.enabled .Values.backup.enabled }}
  {{- $_ := set $config "admin.serverAddress" "0.0.0.0" }}
{{- end }}
{{- if .Values.console.enabled }}
  {{- $hosts := list (include "baton.serviceNames" (list . "-console")) .Values.console.ingress.host }}
  {{- $_ := set $config "admin.allowedHosts" (compact $hosts | join ",") }}
{{- end }}
{{- if .Values.tls.enabled }}
  {{- range list "ssl" "ssl.quorum" }}
    {{- $_ := set $config (print . ".keyStore.location") "/etc/baton-tls/tls.crt" }}
    {{- $_ := set $config (print . ".keyStore.keyPath") "/etc/baton-tls/tls.key" }}
    {{- $_ := set $config (print . ".keyStore.type") "PEM" }}
    {{- $_ := set $config (print . ".trustStore.location") "/etc/baton-tls/ca.crt" }}
    {{- $_ := set $config (print . ".trustStore.type") "PEM" }}
  {{- end }}
  {{- $_ := set $config "ssl.clientAuth" .Values.tls.clientAuth }}
  {{- $_ := set $config "sslQuorum" true }}
  {{- $_ := set $config "admin.portUnification" true }}
  {{- if .Values.tls.allowPlaintext }}
    {{- $_ := set $config "client.portUnification" true }}
  {{- else }}
    {{- $_ := set $config "secureClientPort" 2181 }}
  {{- end }}
{{- end }}
{{- range $key, $value := .Values.config }}
  {{- /* Helm reads numbers as floats, and would print 4000000 as 4e+06. */}}
  {{- $_ := set $config (trimPrefix "zookeeper." $key) (ternary (int64 $value) $value (kindIs "float64" $value)) }}
{{- end }}
{{- range $key, $value := $config }}
{{ $key }}={{ $value }}
{{- end }}
{{- end }}

{{- define "baton.serviceAccount" -}}
{{ .Values.serviceAccount.name | default (ternary (include "baton.name" .) "default" .Values.serviceAccount.create) }}
{{- end }}

{{/* What the server pods and the backup pods have in common. */}}
{{- define "baton.podSettings" -}}
serviceAccountName: {{ include "baton.serviceAccount" . | quote }}
automountServiceAccountToken: {{ .Values.serviceAccount.automountServiceAccountToken }}
# Otherwise Kubernetes defines BATON_... variables for the Services, and the command line reads that prefix.
enableServiceLinks: false
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- with concat (.Values.global.imagePullSecrets | default list) (.Values.image.pullSecrets | default list) }}
imagePullSecrets:
  {{- range . }}
  - name: {{ if kindIs "map" . }}{{ .name | quote }}{{ else }}{{ . | quote }}{{ end }}
  {{- end }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ . | quote }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- define "baton.containerSettings" -}}
{{- $repository := .Values.image.repository }}
{{- with .Values.global.imageRegistry }}
  {{- /* As for Docker, the first component is a registry if it has a dot or a port, or is localhost. */}}
  {{- $repository = printf "%s/%s" (trimSuffix "/" .) (regexReplaceAll "^([^/]*[.:][^/]*|localhost)/" $repository "") }}
{{- end -}}
image: "{{ $repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext: {{- toYaml .Values.securityContext | nindent 2 }}
terminationMessagePolicy: FallbackToLogsOnError
{{- end }}

{{- define "baton.cliEnv" -}}
- {name: BATON_CONFIG, value: /etc/baton/cli.config}
{{- if .Values.tls.enabled }}
- {name: BATON_TLS, value: "true"}
- {name: BATON_TLS_TRUST, value: /etc/baton-tls/ca.crt}
- {name: BATON_TLS_CERTIFICATE, value: /etc/baton-tls/tls.crt}
- {name: BATON_TLS_KEY, value: /etc/baton-tls/tls.key}
{{- end }}
{{- end }}

{{- define "baton.mounts" -}}
- {name: config, mountPath: /etc/baton}
- {name: tmp, mountPath: /tmp}
- {name: auth, mountPath: /etc/baton-auth, readOnly: true}
{{- if .Values.tls.enabled }}
- {name: tls, mountPath: /etc/baton-tls, readOnly: true}
{{- end }}
{{- end }}

{{- define "baton.authSecret" -}}
{{ .Values.auth.existingSecret | default (print (include "baton.name" .) "-auth") }}
{{- end }}

{{- define "baton.volumes" -}}
# In memory, because it contains the super user's password.
- name: config
  emptyDir: {medium: Memory, sizeLimit: 1Mi}
- name: tmp
  emptyDir: {}
- name: auth
  secret:
    secretName: {{ include "baton.authSecret" . | quote }}
    # Naming the keys makes Kubernetes report a missing one.
    items:
      - {key: superPassword, path: superPassword}
      - {key: sessionSecret, path: sessionSecret}
{{- if .Values.tls.enabled }}
- name: tls
  secret:
    secretName: {{ .Values.tls.existingSecret | default (print (include "baton.name" .) "-tls") | quote }}
{{- end }}
{{- end }}

{{/* The shell is process 1, which ignores SIGTERM unless it has a trap. */}}
{{- define "baton.idle" -}}
trap 'exit 0' TERM
while :; do sleep 1; done
{{- end }}
