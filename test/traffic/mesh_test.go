package traffic

import (
	"errors"
	"io/fs"
	"os"
	"testing"

	"github.com/meshwright/meshwright/test/mesh"
)

// TestMeshRemovesFiles checks that a mesh's files end with its test. They are in memory, and a full run starts about
// 60 clusters, each with 128 MB of etcd logs.
func TestMeshRemovesFiles(t *testing.T) {
	t.Parallel()
	dirs := map[string]string{}
	t.Cleanup(func() { // Cleanups run in reverse order, so the mesh has stopped by now.
		for owner, dir := range dirs {
			if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) {
				t.Errorf("stat the %s's directory %s: got %v, want %v", owner, dir, err, fs.ErrNotExist)
			}
		}
	})

	m := mesh.New(t)
	c := m.AddCluster(t, mesh.ClusterConfig{Name: "a"})
	dirs["hub"] = m.Hub.Dir
	dirs["cluster"] = c.Dir
	dirs["pod"] = c.Pod(t, mesh.PodConfig{App: "web"}).Dir
}
