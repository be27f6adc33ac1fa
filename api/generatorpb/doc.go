// Package generatorpb is the contract with external generators: the Go code of
// generator.proto. After a change of that file, run `make generate`.
package generatorpb
