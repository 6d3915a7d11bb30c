version: v2
inputs:
  - directory: ../../api/src/main/proto
plugins:
  - local: protoc-gen-es
    out: target
    opt: [target=ts, import_extension=js]
