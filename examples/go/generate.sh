#!/bin/sh
# Generates the stubs in target/ridgelinev1. Needs protoc.
set -eu

module=example.com/seats
package=$module/target/ridgelinev1
options=module=$module,Mridgeline/v1/event_store.proto=$package,Mridgeline/v1/groups.proto=$package

go build -buildvcs=false -o target/ tool
PATH=$PWD/target:$PATH protoc -I ../../api/src/main/proto --go_out="$options:." --go-grpc_out="$options:." \
  ridgeline/v1/event_store.proto ridgeline/v1/groups.proto
