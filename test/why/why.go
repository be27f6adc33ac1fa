// Package why compares the answer of `meshwright why` with the result of a real call.
package why

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os/exec"

	"github.com/meshwright/meshwright/api/response"
)

// A CLI runs meshwright against the hub, and returns its standard output. If the exit code is not 0,
// the error wraps an [exec.ExitError].
type CLI func(args ...string) (string, error)

// A Call is an HTTP request from an app on a cluster to a service.
type Call struct {
	Cluster, Client, Service, Method, Path string
}

func (c Call) String() string {
	return fmt.Sprintf("%s %s%s from %s on %s", c.Method, c.Service, c.Path, c.Client, c.Cluster)
}

var exitCodes = map[response.Verdict]int{response.VerdictAllowed: 0, response.VerdictRefused: 80, response.VerdictUnknown: 81}

// Check asks `meshwright why` about a real call that returned the given HTTP status, and returns the answer.
//
// The verdict must match the status, or be unknown with a reason. It may be unknown only if it depends on the
// end user's token, or if `meshwright status` shows that a cluster involved in the call is out of sync or
// unhealthy.
func Check(run CLI, call Call, status int) (response.Explanation, error) {
	answer, err := ask(run, call)
	if err != nil {
		return answer, err
	}

	if answer.Verdict == response.VerdictUnknown {
		err = checkUnknown(run, answer)
	} else if isAllowed := answer.Verdict == response.VerdictAllowed; isAllowed != (status == http.StatusOK) {
		err = errors.New("the verdict is wrong")
	}
	if err != nil {
		return answer, fmt.Errorf("%v has the status %d, and why answers %+v: %w", call, status, answer.Outcome, err)
	}
	return answer, nil
}

func ask(run CLI, call Call) (answer response.Explanation, _ error) {
	output, err := run("why", call.Client, call.Service, call.Method, call.Path, "--cluster", call.Cluster, "-o", "json")
	code := 0
	if exit := new(exec.ExitError); errors.As(err, &exit) {
		code = exit.ExitCode()
	}

	decodeErr := json.Unmarshal([]byte(output), &answer)
	if want, isVerdict := exitCodes[answer.Verdict]; decodeErr != nil || !isVerdict || code != want {
		return answer, errors.Join(fmt.Errorf("why printed %q and exited with %d", output, code), err)
	}
	return answer, nil
}

// checkUnknown returns an error unless an unknown verdict is justified.
func checkUnknown(run CLI, answer response.Explanation) error {
	if answer.Cause == "" || answer.Message == "" {
		return errors.New("the reason is missing")
	}
	if answer.Cause == response.CauseNeedsToken {
		return nil
	}

	for _, c := range answer.Clusters {
		output, err := run("status", c.Cluster, "-o", "json")
		if err != nil {
			return err
		}
		var status response.ClusterStatus
		if err := json.Unmarshal([]byte(output), &status); err != nil {
			return err
		}
		if status.Sync.State != response.StateInSync || status.Health.State != response.StateHealthy {
			return nil
		}
	}
	return errors.New("the verdict is unknown although the clusters are in sync and healthy")
}
