apiVersion: v2
name: miso
description: Replicated state (CRDTs) for serverless functions, with one MISO node on each machine
type: application
version: 0.6.0
appVersion: "0.6.0"
kubeVersion: ">=1.26.0-0"
