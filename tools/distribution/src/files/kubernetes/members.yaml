# To add a member, use "baton member add", and never change only the number of replicas: all members must agree on the list.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: baton
  labels: {app: baton}
spec:
  serviceName: baton-members
  replicas: 3
  # All members start at once, because the first one alone has no quorum.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: baton}
  template:
    metadata:
      labels: {app: baton}
    spec:
      terminationGracePeriodSeconds: 60
      securityContext: {runAsUser: 1000, runAsGroup: 1000, runAsNonRoot: true, fsGroup: 1000}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: baton}
      containers:
        - name: baton
          image: baton
          # The number of the member is that of its pod plus one.
          command:
            - sh
            - -c
            - ZOO_MY_ID=$((${HOSTNAME##*-} + 1)) exec /docker-entrypoint.sh zkServer.sh start-foreground
          env:
            - name: ZOO_SERVERS
              value: >-
                server.1=baton-0.baton-members:2888:3888;2181
                server.2=baton-1.baton-members:2888:3888;2181
                server.3=baton-2.baton-members:2888:3888;2181
            - name: ZOO_AUTOPURGE_PURGEINTERVAL
              value: "1"
            # Opens port 7000 for probes and Prometheus. Commands for operators work only within the pod.
            - name: ZOO_CFG_EXTRA
              value: metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider
          ports:
            - {name: client, containerPort: 2181}
            - {name: quorum, containerPort: 2888}
            - {name: election, containerPort: 3888}
            - {name: metrics, containerPort: 7000}
          startupProbe:
            httpGet: {path: /health/started, port: metrics}
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /health/live, port: metrics}
            periodSeconds: 10
            failureThreshold: 3
          readinessProbe:
            httpGet: {path: /health/ready, port: metrics}
            periodSeconds: 5
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: log, mountPath: /datalog}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
    - metadata:
        name: log
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
---
# At most one member may be away during maintenance.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: baton
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: baton}
