apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ridgeline
  labels:
    app.kubernetes.io/name: ridgeline
spec:
  serviceName: ridgeline-nodes
  # The founders of the cluster. Change the number with 'replicas' in your kustomization.yaml.
  replicas: 3
  # A cluster is founded when all founders are up.
  podManagementPolicy: Parallel
  # Also lets a rollout that the policy has held back continue as soon as all pods are ready.
  minReadySeconds: 5
  selector:
    matchLabels:
      app.kubernetes.io/name: ridgeline
  template:
    metadata:
      labels:
        app.kubernetes.io/name: ridgeline
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: ridgeline
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 50
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: ridgeline
      containers:
        - name: ridgeline
          image: ridgeline
          args: [start]
          env:
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: RIDGELINE_NODE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: RIDGELINE_ADVERTISE
              value: $(RIDGELINE_NODE).ridgeline-nodes.$(NAMESPACE).svc:8080
            # The memory limit below allows twice as much, plus 128 MiB.
            - name: RIDGELINE_HEAP
              value: 192m
            - name: RIDGELINE_AUTH_USERS
              value: /etc/ridgeline/users.properties
            - name: RIDGELINE_TRANSPORT_TYPE
              value: libp2p
            - name: RIDGELINE_TOPOLOGY_TYPE
              value: gossip
            - name: RIDGELINE_TOPOLOGY_GOSSIP_CLUSTER_KEY_FILE
              value: /etc/ridgeline/cluster.key
            - name: RIDGELINE_TOPOLOGY_GOSSIP_FOUNDERS
              value: "3"
            - name: RIDGELINE_TOPOLOGY_GOSSIP_SEEDS
              value: ridgeline-0.ridgeline-nodes:4002,ridgeline-1.ridgeline-nodes:4002,ridgeline-2.ridgeline-nodes:4002
            - name: RIDGELINE_TOPOLOGY_GOSSIP_ADVERTISE
              value: /dns/$(RIDGELINE_NODE).ridgeline-nodes.$(NAMESPACE).svc/tcp/4001
            - name: RIDGELINE_TOPOLOGY_GOSSIP_ADVERTISE_GOSSIP
              value: $(RIDGELINE_NODE).ridgeline-nodes.$(NAMESPACE).svc:4002
            - name: RIDGELINE_TLS_CERTIFICATE
              value: /etc/ridgeline-tls/tls.crt
            - name: RIDGELINE_TLS_KEY
              value: /etc/ridgeline-tls/tls.key
            - name: RIDGELINE_CONSOLE_CA
              value: /etc/ridgeline-tls/ca.crt
            # For commands that run in the container.
            - name: RIDGELINE_CA
              value: /etc/ridgeline-tls/ca.crt
          ports:
            - name: grpc
              containerPort: 8080
            - name: management
              containerPort: 9000
            - name: transport
              containerPort: 4001
            - name: gossip
              containerPort: 4002
              protocol: UDP
          # A node is live once it is in a cluster, and has checked its data.
          startupProbe:
            httpGet:
              path: /q/health/live
              port: management
              scheme: HTTPS
            periodSeconds: 5
            failureThreshold: 120
          livenessProbe:
            httpGet:
              path: /q/health/live
              port: management
              scheme: HTTPS
            timeoutSeconds: 5
          readinessProbe:
            httpGet:
              path: /q/health/ready
              port: management
              scheme: HTTPS
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests:
              cpu: 500m
              memory: 512Mi
            limits:
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /data
            - name: secrets
              mountPath: /etc/ridgeline
              readOnly: true
            - name: tls
              mountPath: /etc/ridgeline-tls
              readOnly: true
      volumes:
        - name: secrets
          secret:
            secretName: ridgeline
            defaultMode: 0440
        - name: tls
          secret:
            secretName: ridgeline-tls
            defaultMode: 0440
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
