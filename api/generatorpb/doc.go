// Package generatorpb defines the gRPC API between the hub and external generators. It is generated from
// generator.proto. Run `make generate` after changing that file.
package generatorpb
