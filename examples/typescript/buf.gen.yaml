version: v2
inputs:
  - directory: ../../api/src/main/proto
    paths:
      - ../../api/src/main/proto/ridgeline/v1/event_store.proto
      - ../../api/src/main/proto/ridgeline/v1/groups.proto
plugins:
  - local: protoc-gen-ts_proto
    out: target
    # Ordinals need all 64 bits, so they must not become a number.
    opt: [outputServices=grpc-js, forceLong=bigint, importSuffix=.js, esModuleInterop=true]
