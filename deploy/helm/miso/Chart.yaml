apiVersion: v2
name: miso
description: Stateful objects for functions, kept by a node on each machine of the cluster
type: application
version: 0.3.0
appVersion: "0.3.0"
kubeVersion: ">=1.26.0-0"
