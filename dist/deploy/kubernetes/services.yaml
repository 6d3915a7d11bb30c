# For clients.
apiVersion: v1
kind: Service
metadata:
  name: ridgeline
  labels:
    app.kubernetes.io/name: ridgeline
spec:
  selector:
    app.kubernetes.io/name: ridgeline
  ports:
    - name: grpc
      port: 8080
      targetPort: grpc
---
# Gives each node a DNS name, at which the others and clients reach it.
apiVersion: v1
kind: Service
metadata:
  name: ridgeline-nodes
  labels:
    app.kubernetes.io/name: ridgeline
spec:
  clusterIP: None
  # Nodes must find each other before they are ready.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: ridgeline
  ports:
    - name: grpc
      port: 8080
    - name: transport
      port: 4001
    - name: gossip
      port: 4002
      protocol: UDP
