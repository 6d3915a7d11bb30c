apiVersion: v2
name: ridgeline
description: A distributed event store
type: application
version: 0.5.0
appVersion: "0.5.0"
kubeVersion: ">=1.30.0-0"
