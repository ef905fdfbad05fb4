# Clients connect to baton:2181.
apiVersion: v1
kind: Service
metadata:
  name: baton
  labels: {app: baton}
spec:
  selector: {app: baton}
  ports:
    - {name: client, port: 2181}
---
# Gives each member its own name. Members must find each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: baton-members
  labels: {app: baton}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: baton}
  ports:
    - {name: quorum, port: 2888}
    - {name: election, port: 3888}
    - {name: metrics, port: 7000}
