members: 1
maintenance: true
serviceAccount: {create: false}
auth: {existingSecret: mine}
tls: {enabled: true, existingSecret: certificates, allowPlaintext: true}
networkPolicy: {enabled: false}
podDisruptionBudget: {enabled: false}
podSecurityContext: {runAsUser: null, runAsGroup: null, fsGroup: null}
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms: [{matchExpressions: [{key: disk, operator: Exists}]}]
topologySpreadConstraints: [{topologyKey: rack, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway}]
backup: {enabled: true, claimName: backups}
