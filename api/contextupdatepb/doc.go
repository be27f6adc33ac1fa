// Package contextupdatepb is the contract by which EMCO's orchestrator calls action
// controllers: the Go code of contextupdate.proto. After a change of that file, run
// go generate ./api/contextupdatepb.
package contextupdatepb

//go:generate sh -c "cd ../.. && go tool -modfile=proto.mod buf generate --path api/contextupdatepb"
