package traffic

import (
	"os"
	"testing"

	"github.com/meshwright/meshwright/test/mesh"
)

func TestMain(m *testing.M) { os.Exit(mesh.Main(m)) }
