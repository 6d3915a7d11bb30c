# docs/operating/helm.md explains how to install the chart, and how to create the Secrets.

image:
  repository: ridgeline
  # The default is the version of the chart.
  tag: ""
  # The names of Secrets for the registry.
  pullSecrets: []

# The name of the resources. The default is the name of the release, or RELEASE-ridgeline in a subchart.
fullnameOverride: ""

# Install with 3. After raising it, run 'ridgeline node add'. Before lowering it, remove the nodes from the cluster.
nodes: 3

# The size of each node.
cpu: 500m
heapMiB: 192
# Memory beyond what a node needs, which is twice the heap and 128 MiB. It serves as page cache.
cacheMiB: 0

# The volume of each node. Kubernetes refuses to change these in an installed chart.
storage:
  size: 10Gi
  # The default is that of the Kubernetes cluster.
  className: ""

# Leaves out the admission policy, which needs rights in the whole Kubernetes cluster. An upgrade then replaces no pod by itself.
manualRollout: false

# A machine for each node: required, or only preferred.
spread: required
nodeSelector: {}
tolerations: []

# The Secret with cluster.key and users.properties. The default is the name of the resources.
secret: ""

logins:
  # Accepts the tokens of an identity provider, too, once an issuer is set.
  jwt:
    issuer: ""
    # The https address of its JWK set.
    keys: ""
    audience: ridgeline

tls:
  # A Secret with tls.crt, tls.key and ca.crt. The default is NAME-tls, or none with a mesh.
  secret: ""
  # Whether the nodes accept connections without TLS, because a service mesh encrypts them or the clients are moving to TLS.
  mesh: false

# A PodMonitor and the alert rules, for the Prometheus Operator.
monitoring:
  enabled: false
  # A Secret whose key "token" has the token of a user without roles.
  tokenSecret: ""
  # The labels by which your Prometheus selects both.
  labels: {}

backup:
  enabled: false
  # Once a day.
  schedule: "0 2 * * *"
  # The day of the full backup, in UTC: 1 is Monday, and 7 is Sunday.
  fullOnWeekday: 7
  # How far back a restore must remain possible.
  keep: 30d
  # Set one of these: s3://BUCKET/PREFIX, or the name of an existing PersistentVolumeClaim.
  s3: ""
  claim: ""
  # A Secret with variables: RIDGELINE_TOKEN of an admin, RIDGELINE_BACKUP_KEY, and if needed those of AWS.
  secret: ""
  # Whether backups may go to S3 without a key.
  unencrypted: false
  # The time after which a job is ended, so that the next one can run.
  timeoutHours: 23
  # An existing service account, for a role in AWS.
  serviceAccount: ""
  memory: 2Gi

# Further configuration keys of the nodes, such as "ridgeline.buckets: 2".
settings: {}
