package intent

import (
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent/field"
)

// Acknowledgment is the last version of one type of configuration that a
// cluster's istiod acknowledged (ACK), and the revision that the version was
// generated from. That of type [BundleType] is the report of an installer, and
// that of type [AgentType] the report of an agent.
type Acknowledgment struct {
	Cluster  Path      `json:"cluster"`
	Type     string    `json:"type"`
	Version  string    `json:"version"`
	Revision Revision  `json:"revision"`
	At       time.Time `json:"at"`

	Failed   int            `json:"failed,omitempty"`   // the number of objects that an installer could not apply
	Failures []FailedObject `json:"failures,omitempty"` // the first of them, at most MaxFailures
	Repairs  []Repair       `json:"repairs,omitempty"`  // the latest ones, at most MaxRepairs

	// An agent reports on a bundle as an installer does.
	IsFromAgent bool   `json:"fromAgent,omitempty"`
	Error       string `json:"error,omitempty"`  // why it can't apply any object now
	Digest      string `json:"digest,omitempty"` // by which it repeats the report

	Agent *AgentReport `json:"agent,omitempty"`

	Facts *ClusterFacts `json:"facts,omitempty"` // for the type [FactsType]

}

// BundleType is the type of the acknowledgment for a whole bundle.
const BundleType = "bundle"

// BundleKind is the kind of a [FailedObject] that stands for the whole bundle.
const BundleKind = "Bundle"

// FailedObject is an object of a bundle that could not be applied.
type FailedObject struct {
	Kind      string `json:"kind"`
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name"`
	Message   string `json:"message,omitempty"`
}

// Repair is an object of a bundle that somebody had changed or deleted in the cluster, and that was
// restored. The message says how it was changed.
type Repair struct {
	FailedObject
	At time.Time `json:"at"` // by the cluster's clock
}

// MaxRepairs limits the repairs that the store keeps of one report.
const MaxRepairs = 10

// AgentType is the type of the acknowledgment with the report of an agent.
const AgentType = "agent"

// SnapshotType is the type of the acknowledgment for the last snapshot that all istiods of a cluster
// had exactly. Its version is the hash of all objects that go over xDS.
const SnapshotType = "snapshot"

// MaxFailures limits the objects that the store keeps of one report.
const MaxFailures = 20

// maxFailureText limits each text of a failed object. Names of Kubernetes fit.
const maxFailureText = 300

// Sanitize shortens a report to the limits of the store, and makes its names and texts safe to print.
// [DecodeClusterFacts] does so for the facts.
func (a *Acknowledgment) Sanitize() {
	a.Failures = slices.Clone(a.Failures[:min(len(a.Failures), MaxFailures)])
	for i := range a.Failures {
		a.Failures[i].Sanitize()
	}
	a.Repairs = slices.Clone(a.Repairs[:min(len(a.Repairs), MaxRepairs)])
	for i := range a.Repairs {
		a.Repairs[i].Sanitize()
		a.Repairs[i].At = a.Repairs[i].At.UTC().Truncate(time.Second)
	}
	sanitizeNames(&a.Version)
	sanitizeTexts(&a.Error, &a.Digest)
	if a.Agent == nil {
		return
	}
	r := *a.Agent
	r.Unused = slices.Clone(r.Unused[:min(len(r.Unused), MaxFailures)])
	for i := range r.Unused {
		r.Unused[i].Sanitize()
	}
	r.SurplusObjects = slices.Clone(r.SurplusObjects[:min(len(r.SurplusObjects), MaxFailures)])
	for i := range r.SurplusObjects {
		r.SurplusObjects[i].Sanitize()
	}
	r.Istiods = slices.Clone(r.Istiods[:min(len(r.Istiods), MaxFailures)])
	for i := range r.Istiods {
		sanitizeNames(&r.Istiods[i].Name, &r.Istiods[i].Version)
	}
	sanitizeTexts(&r.Digest, &r.Version, &r.HeldBack, &r.Refusal, &r.AckError, &r.ReadError)
	r.Hold = r.Hold.sanitized()
	a.Agent = &r
}

// Sanitize shortens the names and the message to the limit of the store, and makes them safe to print.
func (f *FailedObject) Sanitize() {
	sanitizeNames(&f.Kind, &f.Namespace, &f.Name)
	sanitizeTexts(&f.Message)
}

func sanitizeNames(names ...*string) {
	for _, name := range names {
		*name = field.SanitizeName(truncateText(*name))
	}
}

func sanitizeTexts(texts ...*string) {
	for _, text := range texts {
		*text = truncateText(field.SanitizeText(truncateText(*text))) // joining lines makes a text longer
	}
}

func truncateText(text string) string {
	return strings.ToValidUTF8(text[:min(len(text), maxFailureText)], "")
}
