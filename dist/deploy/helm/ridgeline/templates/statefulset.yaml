{{- $tls := include "ridgeline.tlsSecret" . }}
{{- $name := include "ridgeline.name" . }}
{{- $secret := .Values.secret | default $name }}
{{- $memory := add (mul 2 .Values.heapMiB) 128 .Values.cacheMiB }}
{{- /* Lookups find nothing in "helm template", which cannot tell a new cluster from a running one. */}}
{{- if and .Release.IsInstall (gt (int .Values.nodes) 3) (lookup "v1" "Secret" .Release.Namespace "") }}
{{- if not (lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $name)) }}
{{- fail "three nodes found the cluster: install with nodes=3, and raise the number with helm upgrade" }}
{{- end }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels:
    {{ include "ridgeline.label" . }}
spec:
  serviceName: {{ $name }}-nodes
  replicas: {{ int .Values.nodes }}
  # A cluster is founded when all founders are up.
  podManagementPolicy: Parallel
  # Also lets a rollout that the policy has held back continue as soon as all pods are ready.
  minReadySeconds: 5
  {{- if .Values.manualRollout }}
  updateStrategy:
    type: OnDelete
  {{- end }}
  selector:
    matchLabels:
      {{ include "ridgeline.label" . }}
  template:
    metadata:
      labels:
        {{ include "ridgeline.label" . }}
    spec:
      {{- include "ridgeline.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: 60
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      affinity:
        podAntiAffinity:
          {{- if eq .Values.spread "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - {{- include "ridgeline.antiAffinityTerm" (list . "kubernetes.io/hostname") | nindent 14 }}
          {{- end }}
          preferredDuringSchedulingIgnoredDuringExecution:
            {{- if eq .Values.spread "preferred" }}
            - weight: 100
              podAffinityTerm: {{- include "ridgeline.antiAffinityTerm" (list . "kubernetes.io/hostname") | nindent 16 }}
            {{- end }}
            - weight: 50
              podAffinityTerm: {{- include "ridgeline.antiAffinityTerm" (list . "topology.kubernetes.io/zone") | nindent 16 }}
      containers:
        - name: ridgeline
          image: {{ include "ridgeline.image" . }}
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
              value: $(RIDGELINE_NODE).{{ $name }}-nodes.$(NAMESPACE).svc:8080
            - name: RIDGELINE_HEAP
              value: {{ int .Values.heapMiB }}m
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
              value: {{ $name }}-0.{{ $name }}-nodes:4002,{{ $name }}-1.{{ $name }}-nodes:4002,{{ $name }}-2.{{ $name }}-nodes:4002
            - name: RIDGELINE_TOPOLOGY_GOSSIP_ADVERTISE
              value: /dns/$(RIDGELINE_NODE).{{ $name }}-nodes.$(NAMESPACE).svc/tcp/4001
            - name: RIDGELINE_TOPOLOGY_GOSSIP_ADVERTISE_GOSSIP
              value: $(RIDGELINE_NODE).{{ $name }}-nodes.$(NAMESPACE).svc:4002
            {{- if $tls }}
            - name: RIDGELINE_TLS_CERTIFICATE
              value: /etc/ridgeline-tls/tls.crt
            - name: RIDGELINE_TLS_KEY
              value: /etc/ridgeline-tls/tls.key
            - name: RIDGELINE_CONSOLE_CA
              value: /etc/ridgeline-tls/ca.crt
            # For commands that run in the container.
            - name: RIDGELINE_CA
              value: /etc/ridgeline-tls/ca.crt
            {{- end }}
            {{- if .Values.tls.mesh }}
            - name: RIDGELINE_TLS_MESH
              value: "true"
            {{- end }}
            {{- with .Values.logins.jwt }}
            {{- if or .issuer .keys }}
            - name: RIDGELINE_AUTH_JWT_ISSUER
              value: {{ required "logins.jwt.keys needs logins.jwt.issuer" .issuer | quote }}
            - name: RIDGELINE_AUTH_JWT_KEYS
              value: {{ required "logins.jwt.issuer needs logins.jwt.keys" .keys | quote }}
            - name: RIDGELINE_AUTH_JWT_AUDIENCE
              value: {{ .audience | quote }}
            {{- end }}
            {{- end }}
            {{- range $key, $value := .Values.settings }}
            - name: {{ regexReplaceAll "[^A-Za-z0-9]" $key "_" | upper }}
              {{- /* As JSON, a large number has no exponent. */}}
              value: {{ kindIs "string" $value | ternary $value (toJson $value) | quote }}
            {{- end }}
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
              {{- if $tls }}
              scheme: HTTPS
              {{- end }}
            periodSeconds: 5
            failureThreshold: 120
          livenessProbe:
            httpGet:
              path: /q/health/live
              port: management
              {{- if $tls }}
              scheme: HTTPS
              {{- end }}
            timeoutSeconds: 5
          readinessProbe:
            httpGet:
              path: /q/health/ready
              port: management
              {{- if $tls }}
              scheme: HTTPS
              {{- end }}
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests:
              cpu: {{ .Values.cpu | quote }}
              memory: {{ $memory }}Mi
            limits:
              memory: {{ $memory }}Mi
          {{- include "ridgeline.restrictions" . | nindent 10 }}
          volumeMounts:
            - name: data
              mountPath: /data
            - name: secrets
              mountPath: /etc/ridgeline
              readOnly: true
            {{- if $tls }}
            - name: tls
              mountPath: /etc/ridgeline-tls
              readOnly: true
            {{- end }}
      volumes:
        - name: secrets
          secret:
            secretName: {{ $secret | quote }}
            defaultMode: 0440
        {{- with $tls }}
        - name: tls
          secret:
            secretName: {{ . | quote }}
            defaultMode: 0440
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size | quote }}
