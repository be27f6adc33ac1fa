package intentapi_test

import (
	"strings"
	"testing"

	"github.com/meshwright/meshwright/intentapi"
)

func TestConfigValidate(t *testing.T) {
	_, err := intentapi.New(intentapi.DefaultConfig())
	if err == nil || !strings.Contains(err.Error(), "Store") {
		t.Errorf("a config without a store: %v", err)
	}
}
