members: 5
keepRetiredPods: true
image: {repository: registry.example/baton, tag: "1.2.3", pullSecrets: [registry]}
global: {imageRegistry: mirror.example, imagePullSecrets: [mirror, {name: other}]}
commonLabels: {cost-center: "42"}
commonAnnotations: {example/owner: data}
serviceAccount: {name: coordination, annotations: {example/role: baton}}
storage:
  size: 20Gi
  className: fast
  labels: {snapshots: daily}
  annotations: {example/encrypted: "true"}
  log: {enabled: true}
jvmOptions: [-XX:+UseG1GC]
config: {jute.maxbuffer: 4000000, tickTime: 1000, localSessionsEnabled: true}
tls:
  enabled: true
  certManager: {issuerRef: {name: ca, kind: ClusterIssuer}, extraDnsNames: [zk.example]}
  clientAuth: need
service: {type: LoadBalancer, annotations: {example/internal: "true"}}
networkPolicy:
  clientsFrom: [{namespaceSelector: {matchLabels: {team: data}}}]
  metricsFrom: [{namespaceSelector: {matchLabels: {team: monitoring}}}]
  consoleFrom: [{namespaceSelector: {matchLabels: {team: ingress}}}]
nodeSpread: required
zoneSpread: required
nodeSelector: {disk: ssd}
tolerations: [{key: dedicated, operator: Exists}]
priorityClassName: critical
podLabels: {team: data}
podAnnotations: {example/note: "1"}
extraEnv: [{name: TZ, value: UTC}]
extraVolumes: [{name: jaas, secret: {secretName: jaas}}]
extraVolumeMounts: [{name: jaas, mountPath: /etc/jaas}]
initContainers:
  - name: prepare
    image: busybox
    securityContext: &restricted {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
sidecars: [{name: logs, image: fluent-bit, securityContext: *restricted}]
monitoring:
  serviceMonitor: {enabled: true, labels: {release: prometheus}}
  prometheusRule: {enabled: true, labels: {release: prometheus}}
  dashboards: {enabled: true}
backup: {enabled: true, claimName: backups, maxAgeHours: 2, podLabels: {team: backups}, podAnnotations: {example/mesh: "false"}}
console:
  enabled: true
  ingress: {host: baton.example, className: nginx, annotations: {example/login: "true"}, tlsSecret: console}
