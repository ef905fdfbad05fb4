apiVersion: v1
kind: Service
metadata: {{- include "baton.metadata" (list . "" dict .Values.service.annotations) | nindent 2 }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "baton.serverLabels" . | nindent 4 }}
  ports:
    - {name: client, port: 2181, targetPort: client, appProtocol: tcp}
---
# Gives each member its own name. Members must find each other before they are ready.
apiVersion: v1
kind: Service
metadata: {{- include "baton.metadata" (list . "-members" (dict "app.kubernetes.io/component" "members")) | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "baton.serverLabels" . | nindent 4 }}
  ports:
    - {name: client, port: 2181, targetPort: client, appProtocol: tcp}
    - {name: quorum, port: 2888, targetPort: quorum, appProtocol: tcp}
    - {name: election, port: 3888, targetPort: election, appProtocol: tcp}
    - {name: metrics, port: 7000, targetPort: metrics}
    - {name: admin, port: 8080, targetPort: admin}
