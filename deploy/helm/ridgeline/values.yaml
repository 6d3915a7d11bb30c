# docs/operating/helm.md explains how to install the chart, and how to create the Secrets.

image:
  repository: ridgeline
  # The default is the version of the chart.
  tag: ""
  # The names of Secrets for the registry.
  pullSecrets: []

# Install with 3. After raising it, run 'ridgeline node add'. Before lowering it, run 'ridgeline node remove --wait'.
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

# Whether two nodes may share a machine if there is no other: preferred, or required.
spread: preferred
nodeSelector: {}
tolerations: []

# The Secret with cluster.key and users.properties. The default is the name of the release.
secret: ""

logins:
  # Accepts the tokens of an identity provider, too, once an issuer is set.
  jwt:
    issuer: ""
    # The https address of its JWK set.
    keys: ""
    audience: ridgeline

tls:
  # A Secret with tls.crt, tls.key and ca.crt. Without it, the connections of clients are not encrypted.
  secret: ""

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
  # A Secret with variables: RIDGELINE_TOKEN of an admin, and if needed RIDGELINE_BACKUP_KEY and those of AWS.
  secret: ""
  # An existing service account, for a role in AWS.
  serviceAccount: ""
  memory: 2Gi

# Further configuration keys of the nodes, such as "ridgeline.buckets: 2".
settings: {}
