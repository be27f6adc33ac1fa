package client_test

import (
	"context"
	"fmt"
	"log"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/intentapi/client"
)

// This example previews the registration of a cluster, commits it, and reads the cluster back.
func Example() {
	ctx := context.Background()
	c, err := client.New(client.Config{Server: "http://127.0.0.1:9018"})
	if err != nil {
		log.Fatal(err)
	}
	defer c.Close()

	path, err := client.ClusterPath("shop-1")
	if err != nil {
		log.Fatal(err)
	}
	files := []document.File{{Data: []byte("{apiVersion: meshwright.io/v1, kind: Cluster, metadata: {name: shop-1, labels: {tier: shop}}}")}}

	dryRun, err := c.Apply(ctx, files, client.ApplyOptions{WriteOptions: client.WriteOptions{DryRun: true}})
	if err != nil {
		log.Fatal(err)
	}
	for _, diff := range dryRun.Preview.Clusters {
		fmt.Println(diff.Cluster, "would get", len(diff.Added), "objects")
	}
	if _, err := c.Apply(ctx, files, client.ApplyOptions{}); err != nil {
		log.Fatal(err)
	}

	cluster, err := c.ClusterSpec(ctx, path)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(cluster.TrustDomain)
}
