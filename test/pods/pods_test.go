package pods

import (
	"flag"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/doctest"
)

func TestMain(m *testing.M) { os.Exit(Main(m)) }

// A stage is one test scenario for the fleet. It does not depend on earlier stages, and leaves the fleet
// working.
type stage struct {
	name       string
	run        func(*testing.T)
	isOptional bool // -short skips the stage, to keep CI fast
	isFinal    bool // the fleet does not recover from the stage, so only other final stages may follow
}

// TestPods installs a fleet by following the documentation, and runs the stages on it. Every steady call must
// return its expected result unless the stage has suspended that call. After each stage, both clusters must
// become healthy.
func TestPods(t *testing.T) {
	f := newFleet(t)
	for _, stage := range []stage{
		{name: "Installation", run: f.checkInstallation},
		{name: "TakeOver", run: f.takeOverObject},

		// Ordinary operations raise no alarm.
		{name: "TwoIstiods", run: f.scaleIstiod, isOptional: true},
		{name: "RollingRestart", run: f.restartApps},
		{name: "CronJob", run: f.runCronJob},
		{name: "ScaledToZero", run: f.scaleToZero},
		{name: "GatewayName", run: f.nameGateway},

		{name: "CARenewal", run: f.renewCA, isOptional: true},
		{name: "RootRotation", run: f.rotateRoot, isOptional: true},
		// The status reports each fault in a cluster.
		{name: "ProxyCutOff", run: f.cutOffProxy},
		{name: "AllowAllPolicy", run: f.allowAll},
		{name: "LabelsSelectNoPod", run: f.selectNoPod},
		{name: "LabelsSelectTooMany", run: f.selectTooManyPods},
		{name: "GatewayAddress", run: f.changeGatewayAddress},
		{name: "PodsRefused", run: f.refusePods, isOptional: true},
		{name: "NoIstiod", run: f.stopIstiod, isOptional: true},
		{name: "Doctor", run: f.breakPrerequisites},

		// A cluster keeps working without the hub.
		{name: "OfflineRestart", run: f.restartOffline},
		{name: "OfflineReboot", run: f.rebootOffline, isOptional: true},
		{name: "Emergency", run: f.handleEmergency, isOptional: true},

		// A cluster keeps its policies, whichever channel istiod reads.
		{name: "LostConfigSource", run: f.loseConfigSource, isOptional: true},
		{name: "Delivery", run: f.changeDelivery, isOptional: true},

		// Nothing that happens to the hub affects a call.
		{name: "CertificateRenewal", run: f.hub.renewCertificates, isOptional: true},
		{name: "LeaderDeleted", run: f.hub.deleteLeader, isOptional: true},
		{name: "Upgrade", run: f.hub.upgrade, isOptional: true},
		{name: "MemberCutOff", run: f.hub.cutOffMember},
		{name: "LostVolume", run: f.hub.loseVolume},
		{name: "LostMajority", run: f.loseMajority},
		{name: "OneNode", run: f.hub.shrink, isOptional: true}, // the stages above need three members

		{name: "SharedToken", run: f.joinWithSharedToken},
		{name: "IstioRevisions", run: f.upgradeIstio, isOptional: true, isFinal: true},
		{name: "Leave", run: f.leave, isOptional: true, isFinal: true},
		{name: "ScaledBeforeTheFirstNode", run: f.hub.scaleEarly, isOptional: true, isFinal: true},
		{name: "WrongImageOnThreeNodes", run: f.hub.correctImage, isOptional: true, isFinal: true},
		{name: "ReusedMachine", run: f.reuseMachine, isFinal: true},
		{name: "CleanUp", run: f.cleanUp, isOptional: true, isFinal: true},
	} {
		canContinue := true
		t.Run(stage.name, func(t *testing.T) {
			if stage.isOptional && testing.Short() {
				t.Skip("only a full run includes this stage")
			}
			defer f.calls.check(t)

			canContinue = false
			stage.run(t)
			if !stage.isFinal {
				f.awaitRecovery(t)
			}
			canContinue = true
		})
		if !canContinue {
			return
		}
	}
}

// readBlocks returns the documentation blocks that this test runs. A run of all stages fails if it omits a
// block.
func readBlocks(t *testing.T) (blocks []*doctest.Block) {
	isPartial := testing.Short() || strings.Contains(flag.Lookup("test.run").Value.String()+flag.Lookup("test.skip").Value.String(), "/")
	for _, page := range []string{
		"docs/tutorial/fleet.md", "docs/tasks/deployment.md", "docs/tasks/mesh-ca.md", "docs/tasks/cluster.md",
		"docs/tasks/many-clusters.md", "docs/tasks/recover-hub.md", "docs/reference/intents.md", "docs/tasks/emergency.md",
		"docs/tasks/installer.md", "docs/tasks/bundles.md",
		"docs/tasks/delivery.md", "docs/tasks/upgrade-istio.md", "docs/tasks/leave.md", "docs/tasks/team.md", "docs/tasks/monitoring.md",
	} {
		if isPartial {
			blocks = append(blocks, doctest.ReadPage(t, page).Blocks...)
		} else {
			blocks = append(blocks, doctest.Blocks(t, page)...)
		}
	}
	return slices.DeleteFunc(blocks, func(b *doctest.Block) bool { return b.RunBy != t.Name() })
}
