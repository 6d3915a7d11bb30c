# For clients.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "ridgeline.name" . }}
  labels:
    {{ include "ridgeline.label" . }}
spec:
  selector:
    {{ include "ridgeline.label" . }}
  ports:
    - name: grpc
      port: 8080
      targetPort: grpc
---
# Gives each node a DNS name, at which the others and clients reach it.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "ridgeline.name" . }}-nodes
  labels:
    {{ include "ridgeline.label" . }}
spec:
  clusterIP: None
  # Nodes must find each other before they are ready.
  publishNotReadyAddresses: true
  selector:
    {{ include "ridgeline.label" . }}
  ports:
    - name: grpc
      port: 8080
    - name: transport
      port: 4001
    - name: gossip
      port: 4002
      protocol: UDP
