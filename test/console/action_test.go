package console

import (
	"encoding/json"
	"net/http"
	"path"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/test/meshwright"
)

// clickTwice clicks the first enabled button with a label, waits until the page shows the outcome, and clicks the same
// place again. A quick hub makes this the worst double click.
func (p *page) clickTwice(label, outcome string) {
	p.t.Helper()
	find := "[...document.querySelectorAll('dialog[open] button'), ...document.querySelectorAll('main button')].find((e) => !e.disabled && e.textContent === " + js(label) + ")"
	p.do("the button "+label, find, "e.scrollIntoView({ block: 'center' }); window.bounds = e.getBoundingClientRect()")
	point, err := eval[[]float64](p, "[bounds.x + bounds.width / 2, bounds.y + bounds.height / 2]")
	if err != nil {
		p.t.Fatal(err)
	}

	// The page clicks again by itself, so that a slow test can't turn the double click into two deliberate ones.
	p.do("the page", "document.body", `window.clicked = false; new MutationObserver((_, observer) => {
		if (!document.body.innerText.includes(`+js(outcome)+`)) return;
		observer.disconnect();
		document.elementFromPoint(bounds.x + bounds.width / 2, bounds.y + bounds.height / 2).click();
		window.clicked = true;
	}).observe(document.body, { subtree: true, childList: true, attributes: true })`)
	p.run(chromedp.MouseClickXY(point[0], point[1]))
	p.see(outcome)
	p.expectValue("clicked", "true")
}

// buttonPlaces is a script that lists the positions of the buttons of actions.
const buttonPlaces = "[...document.querySelectorAll('main [data-action]')].map((e) => [e.getBoundingClientRect().x, e.getBoundingClientRect().y + scrollY]).join(' ')"

func (p *page) places() string {
	p.t.Helper()
	places, err := eval[string](p, buttonPlaces)
	if err != nil {
		p.t.Fatal(err)
	}
	return places
}

func TestRolloutActionsRunOnce(t *testing.T) {
	h := startTroubledHub(t)
	p := newPage(t, browser(t), 390, 860)
	h.signIn(p, "root", h.rollout)
	p.see("Waves")
	places := p.places()

	p.clickTwice("Pause", "Paused the rollout.")
	p.see("waiting to be resumed")
	p.expectValue("document.activeElement.textContent", "Paused the rollout.")
	p.expectValue(buttonPlaces, places)
	p.clickTwice("Resume", "Resumed the rollout.")
	p.see("wave 1 is soaking until")

	p.clickTwice("Skip this wait", "without the checks that it is waiting for")
	p.checkAccessibility("a question")
	p.clickTwice("Skip the wait", "Skipped the wait.")

	h.Kill()
	p.see("This node is not responding")
	p.expectValue(buttonPlaces, places)
	p.click("Pause")
	p.see("The attempt to pause the rollout may have failed")
	h.Launch(t)
	h.WaitReady(t)

	p.click("Abort and roll back")
	p.click("Cancel")
	p.clickTwice("Abort and roll back", "the abort restores that access")
	p.clickTwice("Abort the rollout", "Aborted the rollout.")
	p.see("may restore access")
	p.see("meshwright rollout forget")
	p.expectValue(buttonPlaces, places)

	var rollout response.Rollout
	h.Get(t, strings.Replace(h.rollout, "/ui/", "/v2/", 1), &rollout)
	var actions []waves.Action
	for _, e := range rollout.Events {
		if e.By != "" && e.Reason == "" {
			actions = append(actions, e.Action)
		}
	}
	if diff := cmp.Diff([]waves.Action{"start", waves.Pause, waves.Resume, waves.Promote, waves.Abort}, actions); diff != "" {
		t.Errorf("the actions (-want +got):\n%s", diff)
	}
}

func TestJoinActionsRunOnce(t *testing.T) {
	cert, key := accesstest.NewCA(t).ServerFiles()
	node := meshwright.Start(t, "--xds-cert", cert, "--xds-key", key)
	p := newPage(t, browser(t), 390, 860)
	p.open(node.URL() + "/ui/join")
	expectItems := func(url string, want int) {
		t.Helper()
		var list struct{ Items []json.RawMessage }
		if node.Get(t, url, &list); len(list.Items) != want {
			t.Fatalf("%s has %d items, want %d", url, len(list.Items), want)
		}
	}

	p.fill("Name", "depot")
	p.clickTwice("Add the cluster", "depot is registered.")
	p.click("Skip to the content")
	p.clickTwice("Create a shared token", "The shared token has the ID")
	expectItems("/v2/shared-tokens", 1)
	p.see("depot is registered.")

	token := regexp.MustCompile(`edge/\$\{CLUSTER\}/\w+:\w+`).FindString(p.text())
	for _, name := range []string{"kiosk-1", "kiosk-2", "kiosk-3"} {
		meshwright.NewAgent(t, "--hub", node.TLSAddr(), "--join-token", strings.Replace(token, "${CLUSTER}", name, 1)).Launch(t)
		p.see(name)
	}
	p.checkLayout("waiting agents")
	const decisions = "[...document.querySelectorAll('.decision button')].map((e) => e.getBoundingClientRect().y + scrollY).join()"
	places, err := eval[string](p, decisions)
	if err != nil {
		t.Fatal(err)
	}
	p.clickTwice("Approve", "Approved the agent of kiosk-1")
	p.expectValue("document.querySelectorAll('tr.gone').length", "1")
	p.expectValue(decisions, places)
	p.clickTwice("Deny", "Denied the agent of kiosk-2")
	p.expectValue("[...document.querySelectorAll('.deny')].map((e) => e.textContent).join()", "Deny,Denied,Deny")
	expectItems("/v2/clusters", 2)

	p.click("Create a shared token")
	p.expectValue("document.querySelectorAll('[aria-label=\"Shared tokens\"] tbody tr').length", "2")
	p.click("Revoke")
	p.click("Cancel")
	p.clickTwice("Revoke", "No more clusters can join with it")
	expectItems("/v2/shared-tokens", 2)
	p.clickTwice("Revoke the token", "Revoked the shared token")
	expectItems("/v2/shared-tokens", 1)

	p.click("Activity")
	p.see("Denied an agent for the cluster kiosk-2")
}

// TestOutdatedActions checks that an outcome disappears when someone undoes the action, and a question when the user goes back.
func TestOutdatedActions(t *testing.T) {
	node := startExample(t)
	name := path.Base(node.StartRollout(t, http.MethodPost, "/v2/apply", catalogDoc(8081), `{"waves":[{"percent":100}],"soak":"5m"}`))
	p := newPage(t, browser(t), 1400, 900)
	p.open(node.URL())
	p.click("Rollout " + name)
	const outcome = "document.querySelector('.result').textContent"

	p.click("Pause")
	p.expectValue(outcome, "Paused the rollout.")
	node.Run(t, "", "rollout", "resume", name)
	p.expectValue(outcome, "")

	node.Run(t, "", "rollout", "pause", name)
	p.click("Resume")
	p.expectValue(outcome, "Resumed the rollout.")
	node.Run(t, "", "rollout", "pause", name)
	p.expectValue(outcome, "")

	p.click("Abort and roll back")
	p.see("Abort rollout " + name + "?")
	p.do("the page", "document.body", "history.back()")
	p.expectValue("[location.pathname, document.querySelectorAll('.question-dialog').length]", "/ui/,0")
}
