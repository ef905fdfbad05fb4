apiVersion: v2
name: baton
description: A coordination server for the ZooKeeper protocol
type: application
version: 0.1.0-SNAPSHOT
appVersion: 0.1.0-SNAPSHOT
kubeVersion: ">=1.27.0-0"
keywords: [zookeeper, coordination]
annotations:
  licenses: Apache-2.0
