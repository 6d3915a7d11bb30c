apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ridgeline
spec:
  template:
    spec:
      containers:
        - name: ridgeline
          env:
            - name: RIDGELINE_TLS_MESH
              value: "true"
