package pods

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

const cgroupRoot = "/sys/fs/cgroup"

// cgroup holds the directories of the node's cgroup and of this process's cgroup in one hierarchy.
type cgroup struct{ node, own string }

// cgroups holds one cgroup under cgroup v2, or one per hierarchy under cgroup v1.
type cgroups []cgroup

// createCgroups creates the node's cgroups. On error, it also returns the cgroups created so far.
func createCgroups(name string) (groups cgroups, err error) {
	text, err := os.ReadFile("/proc/self/cgroup")
	if err != nil {
		return nil, err
	}
	lines := strings.Fields(string(text))
	for _, line := range lines {
		fields := strings.SplitN(line, ":", 3)
		controllers, path := strings.TrimPrefix(fields[1], "name="), fields[2]
		// Nest the node under this process's cgroup, so that the process's limits also apply to the node.
		g := cgroup{own: filepath.Join(cgroupRoot, controllers, path), node: filepath.Join(cgroupRoot, controllers, path, name)}
		switch {
		case len(lines) == 1: // Under v2, a cgroup that contains processes cannot delegate controllers to its children.
			g.node = filepath.Join(cgroupRoot, name)
		case controllers == "": // In hybrid mode, the unified hierarchy has no controllers.
			continue
		}
		if err := os.Mkdir(g.node, 0o755); err != nil {
			return groups, err
		}
		groups = append(groups, g)
		if controllers == "cpuset" {
			if err := errors.Join(g.inherit("cpuset.cpus"), g.inherit("cpuset.mems")); err != nil {
				return groups, err
			}
		}
	}
	return groups, nil
}

// inherit copies a setting from this process's cgroup to the node's cgroup.
func (g cgroup) inherit(file string) error {
	value, err := os.ReadFile(filepath.Join(g.own, file))
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(g.node, file), value, 0)
}

// raiseWeight gives the cgroups the CPU share of eight processes. With the default weight, all nodes and pods
// together would get the same share as one thread of a concurrent build, and their probes would time out.
func (groups cgroups) raiseWeight() (err error) {
	for _, g := range groups {
		for name, weight := range map[string]string{"cpu.shares": "8192", "cpu.weight": "800"} {
			file := filepath.Join(g.node, name)
			if _, missing := os.Stat(file); missing == nil {
				err = errors.Join(err, os.WriteFile(file, []byte(weight), 0))
			}
		}
	}
	return err
}

// runInside calls f while this process is in the node's cgroups.
func (groups cgroups) runInside(f func() error) (err error) {
	enter := func(dir string) error {
		return os.WriteFile(filepath.Join(dir, "cgroup.procs"), []byte(strconv.Itoa(os.Getpid())), 0)
	}
	for _, g := range groups {
		if err := enter(g.node); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, enter(g.own)) }()
	}
	return f()
}

// remove removes the node's cgroups, including its pods' cgroups. All of their processes must have exited.
func (groups cgroups) remove() (err error) {
	var dirs []string
	for _, g := range groups {
		err = errors.Join(err, filepath.WalkDir(g.node, func(path string, entry fs.DirEntry, err error) error {
			if err == nil && entry.IsDir() {
				dirs = append(dirs, path)
			}
			return err
		}))
	}
	for _, dir := range slices.Backward(dirs) {
		err = errors.Join(err, os.Remove(dir))
	}
	return err
}

// cgroupScript mounts the node's cgroups inside its namespaces.
const cgroupScript = `
if [ $(wc -l </proc/self/cgroup) = 1 ]; then
  mount -t cgroup2 cgroup2 /sys/fs/cgroup
  mkdir /sys/fs/cgroup/init
  for pid in 1 $$; do echo $pid >/sys/fs/cgroup/init/cgroup.procs; done
  for controller in $(</sys/fs/cgroup/cgroup.controllers); do echo +$controller >/sys/fs/cgroup/cgroup.subtree_control; done
else
  mount -t tmpfs tmpfs /sys/fs/cgroup
  for controllers in $(cut -d: -f2 /proc/self/cgroup); do
    mkdir /sys/fs/cgroup/${controllers#name=}
    mount -t cgroup -o ${controllers/#name=/none,name=} cgroup /sys/fs/cgroup/${controllers#name=}
  done
fi
`
