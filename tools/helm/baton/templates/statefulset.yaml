{{- /* Before 1.34, Kubernetes ignores minReadySeconds under the Parallel policy, so the next member waits before it stops. */}}
{{- $timing := ternary dict (pick .Values "minReadySeconds") (kindIs "invalid" .Values.minReadySeconds) }}
{{- $needsPause := and (semverCompare "<1.34.0-0" .Capabilities.KubeVersion.Version) (not .Values.maintenance) }}
{{- $pause := ternary (int (dig "minReadySeconds" 10 $timing)) 0 $needsPause -}}
# Separate from the pod template, so that removing retired pods does not restart the members.
apiVersion: v1
kind: ConfigMap
metadata: {{- include "baton.metadata" (list . "-size") | nindent 2 }}
data:
  pods: {{ include "baton.pods" . | quote }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "baton.metadata" (list . "" dict (dict "baton.dev/members" (toString .Values.members))) | nindent 2 }}
spec:
  serviceName: {{ include "baton.name" . }}-members
  replicas: {{ include "baton.pods" . }}
  # A member is ready only with a quorum, so the first pod must not wait alone. Updates still restart one pod at a time.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  minReadySeconds: {{ dig "minReadySeconds" 30 $timing }}
  # A rollback needs the volumes of the pods that an upgrade has removed.
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels: {{- include "baton.serverLabels" . | nindent 6 }}
  template:
    metadata: {{- include "baton.podMetadata" (list . "server" "baton" dict dict) | nindent 6 }}
    spec:
      {{- include "baton.podSettings" . | nindent 6 }}
      # The server has 30 seconds to shut down, after any preStop hook.
      terminationGracePeriodSeconds: {{ add 30 $pause }}
      affinity:
        {{- with omit .Values.affinity "podAntiAffinity" }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- if .Values.affinity.podAntiAffinity }}
        podAntiAffinity: {{- toYaml .Values.affinity.podAntiAffinity | nindent 10 }}
        {{- else if eq .Values.nodeSpread "required" }}
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "baton.serverLabels" . | nindent 18 }}
        {{- else }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "baton.serverLabels" . | nindent 20 }}
        {{- end }}
      topologySpreadConstraints:
        {{- if .Values.topologySpreadConstraints }}
        {{- toYaml .Values.topologySpreadConstraints | nindent 8 }}
        {{- else }}
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ ternary "DoNotSchedule" "ScheduleAnyway" (eq .Values.zoneSpread "required") }}
          labelSelector:
            matchLabels: {{- include "baton.serverLabels" . | nindent 14 }}
        {{- end }}
      {{- with .Values.initContainers }}
      initContainers: {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: baton
          {{- include "baton.containerSettings" . | nindent 10 }}
          command:
            - sh
            - -ec
            - |
              {{- .Files.Get "scripts/configure-cli.sh" | trim | nindent 14 }}
              {{- .Files.Get "scripts/configure-server.sh" | trim | nindent 14 }}
              {{- if .Values.maintenance }}
              {{- include "baton.idle" . | nindent 14 }}
              {{- else }}
              exec zkServer.sh start-foreground /etc/baton/zoo.cfg --strict
              {{- end }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: CHART_PODS
              valueFrom:
                configMapKeyRef: {name: {{ include "baton.name" . }}-size, key: pods}
            # The configuration is part of the template, so a pod keeps it until the rollout replaces that pod.
            - name: CHART_MEMBERS
              value: {{ .Values.members | quote }}
            - name: CHART_MEMBER_SUFFIX
              value: {{ include "baton.memberDomain" . }}:2888:3888{{ if not (include "baton.tlsOnly" .) }};2181{{ end }}
            - name: CHART_CONFIG
              value: |-
                {{- include "baton.config" . | trim | replace "$" "$$" | nindent 16 }}
            - {name: ZOO_CONF_DIR, value: /etc/baton}
            - name: SERVER_JVMFLAGS
              value: {{ prepend .Values.jvmOptions (printf "-XX:MaxRAMPercentage=%d" (int .Values.heapPercent)) | join " " | quote }}
            - name: BATON_CONNECT
              value: {{ include "baton.connectString" . }}
            {{- if .Values.tls.enabled }}
            # With TLS, the command line sends its password over plain HTTP only to a URL without {host}.
            # This pod's server relays the commands for other members.
            - {name: BATON_ADMIN, value: "http://localhost:8080,http://{host}:8080"}
            {{- end }}
            {{- include "baton.cliEnv" . | nindent 12 }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: client, containerPort: 2181}
            - {name: quorum, containerPort: 2888}
            - {name: election, containerPort: 3888}
            - {name: metrics, containerPort: 7000}
            - {name: admin, containerPort: 8080}
          {{- if not .Values.maintenance }}
          startupProbe:
            httpGet: {path: /health/started, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: {{ div (add1 .Values.startupTimeoutSeconds) 2 }}
          # Liveness does not depend on a quorum: restarting a member that waits for the others never helps.
          livenessProbe:
            httpGet: {path: /health/live, port: metrics}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          readinessProbe:
            httpGet: {path: /health/ready, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 3
          {{- end }}
          {{- if $pause }}
          # The member keeps voting and serving its clients during this pause.
          lifecycle:
            preStop:
              exec: {command: [sleep, {{ $pause | quote }}]}
          {{- end }}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/baton}
            {{- if .Values.storage.log.enabled }}
            - {name: log, mountPath: /var/lib/baton-log}
            {{- end }}
            {{- include "baton.mounts" . | nindent 12 }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
        {{- with .Values.sidecars }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      volumes:
        {{- include "baton.volumes" . | nindent 8 }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    {{- $claims := dict "data" .Values.storage }}
    {{- if .Values.storage.log.enabled }}
    {{- $_ := set $claims "log" .Values.storage.log }}
    {{- end }}
    {{- range $name, $claim := $claims }}
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: {{ $name }}
        {{- /* Without commonLabels and commonAnnotations: Kubernetes would refuse every upgrade that changes them. */}}
        labels: {{- include "baton.mergeLabels" (list (include "baton.serverLabels" $) $.Values.storage.labels) | nindent 10 }}
        {{- with $.Values.storage.annotations }}
        annotations: {{- toYaml . | nindent 10 }}
        {{- end }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with coalesce $claim.className $.Values.global.defaultStorageClass $.Values.global.storageClass }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ $claim.size | quote }}
    {{- end }}
{{- if .Values.podDisruptionBudget.enabled }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "baton.metadata" (list . "") | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "baton.serverLabels" . | nindent 6 }}
{{- end }}
