// Command example is an external generator. It enables access logs in the namespace of each group that has the
// label access-logs=on.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"log"
	"net"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/meshwright/meshwright/api/generatorpb"
)

type generator struct {
	generatorpb.UnimplementedGeneratorServer
}

// Generate returns a Telemetry object for each namespace.
func (generator) Generate(_ context.Context, request *generatorpb.GenerateRequest) (*generatorpb.GenerateResponse, error) {
	response := &generatorpb.GenerateResponse{}
	done := map[string]bool{} // namespaces; several groups may share one
	for _, intent := range request.Intents {
		var group struct {
			Metadata struct{ Labels map[string]string }
			Spec     struct{ Namespace string }
		}
		if err := json.Unmarshal([]byte(intent.Json), &group); err != nil {
			return nil, status.Errorf(codes.InvalidArgument, "read %s: %v", intent.Path, err)
		}
		namespace := group.Spec.Namespace
		if intent.Kind != "Group" || group.Metadata.Labels["access-logs"] != "on" || done[namespace] {
			continue
		}
		done[namespace] = true
		manifest, err := json.Marshal(map[string]any{
			"apiVersion": "telemetry.istio.io/v1",
			"kind":       "Telemetry",
			"metadata":   map[string]any{"name": "access-logs", "namespace": namespace},
			"spec":       map[string]any{"accessLogging": []any{map[string]any{"providers": []any{map[string]any{"name": "envoy"}}}}},
		})
		if err != nil {
			return nil, err
		}
		response.Objects = append(response.Objects, &generatorpb.GeneratedObject{
			Manifest: string(manifest),
			Intents:  []string{intent.Path},
		})
	}
	return response, nil
}

func main() {
	address := flag.String("listen", "127.0.0.1:9100", "the `address` to listen on")
	flag.Parse()
	listener, err := net.Listen("tcp", *address)
	if err != nil {
		log.Fatal(err)
	}
	server := grpc.NewServer()
	generatorpb.RegisterGeneratorServer(server, generator{})
	log.Fatal(server.Serve(listener))
}
