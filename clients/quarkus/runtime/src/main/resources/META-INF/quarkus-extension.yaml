name: Ridgeline client
description: Connects to the Ridgeline event store
metadata:
  keywords: [ridgeline, event-store, event-sourcing]
  categories: [data]
  status: preview
  config: [quarkus.ridgeline.]
