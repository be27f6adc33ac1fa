// Package generatorpb is the contract with external generators: the Go code of
// generator.proto. After a change of that file, run go generate ./api/generatorpb.
package generatorpb

//go:generate sh -c "cd ../.. && go tool -modfile=proto.mod buf generate --path api/generatorpb"
