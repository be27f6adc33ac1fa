package client_test

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/intentapi/client"
)

// This example previews the registration of a cluster, commits it, and reads the cluster back.
func Example() {
	ctx := context.Background()
	c, err := client.New(client.Config{Server: "http://127.0.0.1:9018", Timeout: 30 * time.Second})
	if err != nil {
		log.Fatal(err)
	}
	defer c.Close()

	path := intent.ClusterPath("edge", "shop-1")
	body := json.RawMessage(`{"metadata": {"name": "shop-1", "labels": {"tier": "shop"}}, "spec": {}}`)
	transaction := client.Transactions([]client.Operation{{Method: intent.Put, Path: string(path), Body: body}})[0]

	preview, err := c.Preview(ctx, transaction)
	if err != nil {
		log.Fatal(err)
	}
	for _, diff := range preview.Clusters {
		fmt.Println(diff.Cluster, "would get", len(diff.Added), "objects")
	}
	if _, err := c.Apply(ctx, transaction); err != nil {
		log.Fatal(err)
	}

	cluster, err := c.GetObject(ctx, path)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(cluster.Metadata.ResourceVersion, cluster.Spec.(*intent.ClusterSpec).Gateways)
}
