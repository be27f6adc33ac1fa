package mesh

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"
)

// mount waits until the object at path has data, and then keeps that data in dir until the test ends, as a kubelet would.
// V is string for a ConfigMap, and []byte for a Secret.
func mount[V string | []byte](t testing.TB, c *Cluster, path, dir string) {
	t.Helper()
	update := func() error {
		body, err := c.request(http.MethodGet, path, "")
		if err != nil {
			return err
		}
		var object struct {
			Metadata struct{ ResourceVersion string }
			Data     map[string]V
		}
		if err := json.Unmarshal(body, &object); err != nil {
			return err
		}
		if len(object.Data) == 0 {
			return fmt.Errorf("it has no data: %s", body)
		}
		return writeVolume(dir, ".."+object.Metadata.ResourceVersion, object.Data)
	}
	poll(t, path, update)

	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		for ticks := time.Tick(time.Second); ctx.Err() == nil; <-ticks {
			_ = update() // The next tick retries.
		}
	})
	t.Cleanup(func() {
		cancel()
		running.Wait()
	})
}

// writeVolume replaces all files in dir at once, by pointing the link ..data to the new subdirectory version.
func writeVolume[V string | []byte](dir, version string, files map[string]V) error {
	link := filepath.Join(dir, "..data")
	if current, _ := os.Readlink(link); current == version {
		return nil
	}
	if err := os.MkdirAll(filepath.Join(dir, version), 0o755); err != nil {
		return err
	}
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(dir, version, name), []byte(content), 0o644); err != nil {
			return err
		}
		if err := os.Symlink("..data/"+name, filepath.Join(dir, name)); err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
	}
	return errors.Join(os.Symlink(version, link+"_tmp"), os.Rename(link+"_tmp", link))
}
