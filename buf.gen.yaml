# How buf makes Go code of the .proto files. `make generate` runs it,
# with the tools that tools/proto.mod pins.
version: v2
plugins:
  - local: [go, tool, -modfile=tools/proto.mod, protoc-gen-go]
    out: .
    opt: paths=source_relative
  - local: [go, tool, -modfile=tools/proto.mod, protoc-gen-go-grpc]
    out: .
    opt: paths=source_relative
