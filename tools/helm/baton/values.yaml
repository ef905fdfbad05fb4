# The number of voting members: 1, 3, 5 or 7. Change it by two at a time, and never from or to 1.
members: 3
# Keeps two surplus pods running while you lower `members`, so that the ensemble stays writable.
# Set it back to false when the rollout has finished.
keepRetiredPods: false
# The pods mount their volumes but run no server. Use this to restore a backup.
maintenance: false

# The values that a parent chart shares with its subcharts. Any others are meant for those, and are refused without a parent.
global:
  # Replaces the registry in image.repository.
  imageRegistry: ""
  # Added to image.pullSecrets. Each entry is a name, or {name: NAME}.
  imagePullSecrets: []
  # The class of volumes that have no className. The second is the older name.
  defaultStorageClass: ""
  storageClass: ""

image:
  repository: baton
  # Defaults to the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# The name of the StatefulSet and of the client Service. It cannot change after the installation.
fullnameOverride: ""
clusterDomain: cluster.local

# For every resource and pod. Volume claims cannot change in an upgrade, so they have storage.labels and storage.annotations instead.
commonLabels: {}
commonAnnotations: {}

# For all pods. Baton itself never calls the Kubernetes API.
serviceAccount:
  create: true
  # Defaults to the name of the StatefulSet, or to "default" if create is false.
  name: ""
  annotations: {}
  automountServiceAccountToken: false

# Nothing here can change in an upgrade. The runbook explains how to enlarge or relabel the volumes.
storage:
  size: 10Gi
  # Defaults to the cluster's default class.
  className: ""
  # For the claims of the data and of the log.
  labels: {}
  annotations: {}
  # Gives the transaction log a volume of its own.
  log:
    enabled: false
    size: 10Gi
    className: ""

# There is no CPU limit, because throttling delays heartbeats and causes elections.
resources:
  requests:
    cpu: 500m
    memory: 1Gi
  limits:
    memory: 1Gi
# The heap's share of the memory limit. The rest is for network buffers, the page cache and `baton` commands in the pod.
heapPercent: 50
jvmOptions: []

# Entries for zoo.cfg, which override the chart's defaults. For example: {jute.maxbuffer: 4000000}
config: {}

auth:
  # A Secret with the keys superPassword and sessionSecret (16 bytes or more). If this is empty, the chart generates one.
  # Set it if you deploy with Argo CD or `helm template`, which cannot read the generated Secret back.
  existingSecret: ""

tls:
  enabled: false
  # A Secret with the keys tls.crt, tls.key and ca.crt. Set either this or certManager.issuerRef.
  existingSecret: ""
  certManager:
    # For example: {name: my-ca, kind: ClusterIssuer}. The issuer must provide ca.crt.
    issuerRef: {}
    extraDnsNames: []
  # Whether clients need a certificate: need, want or none.
  clientAuth: none
  # Whether the client port also accepts connections without TLS.
  allowPlaintext: false

# LoadBalancer and NodePort can hide the clients' addresses, so that many clients share the limit config.maxClientCnxns (60).
service:
  type: ClusterIP
  annotations: {}

# Only the members can reach the quorum and election ports. Each list below contains NetworkPolicy peers.
networkPolicy:
  # Without the policy, everyone can reach all ports, so restrict them in another way.
  enabled: true
  # Required: who may connect to the client port.
  #   One namespace:           [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: shop}}}]
  #   Everyone in the cluster: [{namespaceSelector: {}}]
  #   Clients outside of it:   [{ipBlock: {cidr: 192.0.2.0/24}}]
  clientsFrom: []
  # Who may read metrics and health checks. Empty means everyone.
  metricsFrom: []
  # Who may reach the console and the admin HTTP API, such as your ingress controller. Empty means nobody.
  consoleFrom: []

podDisruptionBudget:
  enabled: true

# "preferred" puts members on different nodes where possible. With "required", a pod stays pending otherwise.
nodeSpread: preferred
# Spreads the members evenly over the zones that exist. "required" needs the label topology.kubernetes.io/zone on the nodes.
zoneSpread: preferred
# A podAntiAffinity here replaces the rule of nodeSpread. A nodeAffinity also applies to the backup pods.
affinity: {}
# Replaces the rule of zoneSpread.
topologySpreadConstraints: []

# How long a restarted member must be ready before a rollout continues. The default is 30 seconds, for which a JVM
# caches the member's old address. Before Kubernetes 1.34, each member keeps running for this long after its pod is deleted
# instead. That also delays a drain, so the default there is 10 seconds.
minReadySeconds: null
# How long a member may take to load its data.
startupTimeoutSeconds: 600

# For the server pods and the backup pods.
nodeSelector: {}
tolerations: []
priorityClassName: ""
podLabels: {}
podAnnotations: {}
# On OpenShift, set runAsUser, runAsGroup and fsGroup to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]

# For the server pods only. The containers are used as written, so give each its own image and securityContext.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
initContainers: []
sidecars: []

monitoring:
  # These two need the Prometheus Operator. Add the labels that your Prometheus selects.
  serviceMonitor:
    enabled: false
    interval: 30s
    labels: {}
  prometheusRule:
    enabled: false
    labels: {}
  # A ConfigMap for Grafana's dashboard sidecar.
  dashboards:
    enabled: false
    labels:
      grafana_dashboard: "1"

backup:
  enabled: false
  # An existing PersistentVolumeClaim. You create it yourself, so that the backups outlive the release.
  claimName: ""
  schedule: "0 * * * *"
  keep: 48
  # With monitoring.prometheusRule, an alert fires when the last backup is older than this. It needs kube-state-metrics.
  maxAgeHours: 3
  # Added to podLabels and podAnnotations. For example, keep a mesh from injecting a sidecar that would never let the job finish.
  podLabels: {}
  podAnnotations: {}
  resources:
    requests:
      cpu: 100m
      memory: 1Gi
    limits:
      memory: 1Gi

# `kubectl port-forward` reaches the console without these settings. Visitors can read every znode that is open to world:anyone.
console:
  # Adds a Service for the console. Also set networkPolicy.consoleFrom.
  enabled: false
  ingress:
    host: ""
    className: ""
    annotations: {}
    tlsSecret: ""
