package contextupdate

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/meshwright/meshwright/api/orchestratorpb"
	"github.com/meshwright/meshwright/internal/lifecycle"
)

// Registration registers this controller with EMCO's orchestrator whenever a node becomes ready. All nodes send
// the same registration, and no node removes it, because another node may still be serving. It implements
// [lifecycle.Observer] and [lifecycle.Repeater].
type Registration struct {
	URL         string        // the URL of the orchestrator's REST API
	Controller  string        // the name by which deployment intent groups choose this controller
	Addr        string        // the host:port at which the orchestrator reaches the controller
	Priority    int           // the orchestrator calls controllers with lower values first
	Interval    time.Duration // how often to register again, because EMCO's users can delete a registration
	Credentials lifecycle.Credentials
}

// controller is a controller in EMCO's REST API.
type controller struct {
	Metadata struct {
		Name        string `json:"name"`
		Description string `json:"description"`
	} `json:"metadata"`
	Spec struct {
		Host     string `json:"host"`
		Port     int    `json:"port"`
		Type     string `json:"type"`
		Priority int    `json:"priority"`
	} `json:"spec"`
}

// Name returns the URL of the registration.
func (r *Registration) Name() string {
	u, err := url.Parse(r.URL)
	if err != nil {
		return ""
	}
	return lifecycle.DisplayURL(u.JoinPath("v2", "controllers", r.Controller))
}

// RepeatInterval returns the time after which the controller registers again.
func (r *Registration) RepeatInterval() time.Duration { return r.Interval }

// Observe registers the controller if the event says that the node is ready.
func (r *Registration) Observe(ctx context.Context, event *orchestratorpb.LifecycleEvent) error {
	if event.GetState() != orchestratorpb.LifecycleEvent_READY {
		return nil
	}
	host, text, err := net.SplitHostPort(r.Addr)
	if err != nil {
		return err
	}
	var c controller
	c.Metadata.Name = r.Controller
	c.Metadata.Description = "Meshwright: Istio configuration for all clusters"
	c.Spec.Host = host
	c.Spec.Type = "action"
	c.Spec.Priority = r.Priority
	if c.Spec.Port, err = strconv.Atoi(text); err != nil {
		return fmt.Errorf("the port of %s must be a number", r.Addr)
	}
	body, err := json.Marshal(c)
	if err != nil {
		return err
	}
	return r.Credentials.SendJSON(ctx, http.MethodPut, r.Name(), body)
}
