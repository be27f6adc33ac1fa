package client_test

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"log"
	"os"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/intentapi/client"
)

// This example is a resource installer.
func Example_installer() {
	hub, err := client.New(client.Config{Server: "http://127.0.0.1:9018"})
	if err != nil {
		log.Fatal(err)
	}
	apply := func(objects []map[string]any) (failed []intent.FailedObject) {
		// Apply the objects in order. Then DELETE the objects of earlier bundles that are not among them,
		// because a leftover policy keeps admitting a revoked client.
		log.Println("the cluster must have exactly", len(objects), "objects")
		return nil
	}

	for {
		log.Print(follow(context.Background(), hub, "shop-1", "version.json", apply))
		time.Sleep(10 * time.Second)
	}
}

// follow applies the current bundle and each later one, until something fails.
func follow(ctx context.Context, hub *client.Client, name, versionFile string, apply func([]map[string]any) []intent.FailedObject) error {
	cluster, err := client.ClusterPath(name)
	if err != nil {
		return err
	}
	last, err := loadVersion(versionFile)
	if err != nil {
		return err
	}

	for wait := false; ; wait = true {
		bundle, err := hub.Bundle(ctx, cluster, last, client.BundleOptions{Wait: wait})
		if stale, isStale := errors.AsType[*client.StaleBundleError](err); isStale && errors.Is(err, client.ErrPaused) {
			// Only an admin can end this, so show it in the cluster's status.
			installed := client.BundleVersion{ETag: last.ETag, Position: stale.Bundle.Version.Position}
			pause := intent.FailedObject{Kind: intent.BundleKind, Name: "*", Message: err.Error() + ": to install it, delete " + versionFile}
			return errors.Join(err, hub.ReportBundle(ctx, cluster, installed, []intent.FailedObject{pause}))
		}
		if err != nil {
			return err
		}

		var failed []intent.FailedObject
		if bundle != nil { // otherwise nothing has changed for a minute, and the report only shows that the site is up
			// Store the version first, so that an older bundle is refused even after a crash during apply.
			last = bundle.Version
			if err := storeVersion(versionFile, last); err != nil {
				return err
			}
			failed = apply(bundle.Objects)
		}
		if err := hub.ReportBundle(ctx, cluster, last, failed); err != nil {
			return err
		}
		if len(failed) > 0 {
			return errors.New("some objects were not applied")
		}
	}
}

func loadVersion(file string) (version client.BundleVersion, _ error) {
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return version, nil
	} else if err != nil {
		return version, err
	}
	err = json.Unmarshal(text, &version)
	return version, err
}

func storeVersion(file string, version client.BundleVersion) error {
	text, err := json.Marshal(version)
	if err != nil {
		return err
	}
	if err := os.WriteFile(file+".new", text, 0o600); err != nil {
		return err
	}
	return os.Rename(file+".new", file)
}
