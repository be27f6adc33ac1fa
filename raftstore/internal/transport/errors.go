package transport

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
)

// These errors are fatal for a node that receives them from the leader.
var (
	ErrRemoved       = errors.New("this node was removed from its store: to rejoin, start it with an empty data directory")
	ErrReleaseTooOld = errors.New("this node must run a newer release")
	ErrDuplicateNode = errors.New("another node is running with the same data directory, or a copy of it: start this node with an empty data directory")
)

// errorStatus maps each error that is sent between nodes to its HTTP status. The first entry that matches an
// error is used.
var errorStatus = []struct {
	err    error
	status int
}{
	{ErrRemoved, http.StatusGone},
	{ErrReleaseTooOld, http.StatusUpgradeRequired},
	{ErrDuplicateNode, http.StatusLocked},
	{intent.ErrDiskFull, http.StatusInsufficientStorage},
	{intent.ErrUnavailable, http.StatusServiceUnavailable},
	{intent.ErrUnknownOutcome, http.StatusInternalServerError},
}

// Reply writes the response to [Transport.Call]: a value as JSON, or the error.
func Reply(w http.ResponseWriter, response any, err error) {
	if rejection, ok := errors.AsType[*intent.Error](err); ok {
		w.WriteHeader(http.StatusConflict)
		response = rejection
	} else if err != nil {
		status := http.StatusInternalServerError
		for _, e := range errorStatus {
			if errors.Is(err, e.err) {
				status = e.status
				break
			}
		}
		http.Error(w, err.Error(), status)
		return
	}
	if response != nil {
		_ = json.NewEncoder(w).Encode(response) // on error, the caller retries
	}
}

// responseError returns the error that [Reply] wrote.
func responseError(resp *http.Response) error {
	text, err := io.ReadAll(io.LimitReader(resp.Body, 64<<10))
	if err != nil {
		text = []byte(resp.Status)
	}
	if resp.StatusCode == http.StatusConflict {
		var rejection intent.Error
		if err := json.Unmarshal(text, &rejection); err == nil {
			return &rejection
		}
	}
	class := intent.ErrUnavailable
	for _, e := range errorStatus {
		if e.status == resp.StatusCode {
			class = e.err
		}
	}
	if class == intent.ErrDiskFull {
		return fmt.Errorf("%w: %w", intent.ErrUnavailable, class)
	}
	detail := strings.TrimSpace(string(text))
	if detail == class.Error() {
		return class
	}
	return fmt.Errorf("%w: %s", class, strings.TrimPrefix(detail, class.Error()+": "))
}
