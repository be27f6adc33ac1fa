package main

import (
	"testing"

	"github.com/meshwright/meshwright/cmd/internal/cli/clitest"
	"github.com/meshwright/meshwright/internal/testing/repository"
)

func TestChartSettings(t *testing.T) {
	clitest.CheckChartSettings(t, repository.Path(t, "deploy/helm/meshwright-controller"), newController(nil))
}
