package enrollment

import (
	"time"

	"google.golang.org/grpc/codes"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// A join request is created only for an agent with a credential that the hub has issued, and each key causes
// only one write. These limits cap the writes by someone who has stolen such a credential. Denied requests
// don't count, because each of them required an admin's write.
const (
	maxRequestsPerCluster = 4 // for the cluster's own credentials, and for each shared token
	maxRequestsPerToken   = 1000

	requestLifetime  = 7 * 24 * time.Hour // an agent that is still waiting after this time creates a new request
	maxLapsedDeletes = 100                // expired requests that are deleted along with each new request
)

// requestApproval makes an agent wait for approval, and stores a join request for it unless one exists.
// It sets the request's Address and ExpiresAt.
func requestApproval(st *state.State, a *applicant, request intent.JoinRequestSpec) (admission, error) {
	if err := checkNotShutOut(st, a.cluster); err != nil {
		return admission{}, err
	}
	request.Address = a.address
	request.ExpiresAt = a.now.Add(requestLifetime)
	switch known := st.JoinRequest(a.requestPath(), a.now); {
	case known == nil:
		return createRequest(st, a, &request)
	case known.Denied:
		return admission{}, refusef(codes.PermissionDenied, "%s, and an admin has denied the agent's key %s", request.Reason, a.fingerprint)
	}
	return admission{request: &request}, nil
}

func createRequest(st *state.State, a *applicant, request *intent.JoinRequestSpec) (admission, error) {
	ops := []intent.Op{intent.PutOp(a.requestPath(), request)}
	var ofCluster, ofToken int
	for o := range st.List(intent.KindJoinRequest, "") {
		switch other := o.JoinRequestSpec(); {
		case o.Path == a.requestPath():
		case st.HasLapsed(o, a.now):
			if len(ops) <= maxLapsedDeletes {
				ops = append(ops, intent.Op{Method: intent.Delete, Path: o.Path})
			}
		case !other.Denied && other.SharedToken == request.SharedToken:
			ofToken++
			if o.Path.RequestedCluster() == a.cluster {
				ofCluster++
			}
		}
	}
	if ofCluster >= maxRequestsPerCluster || (request.SharedToken != "" && ofToken >= maxRequestsPerToken) {
		return admission{}, refusef(codes.ResourceExhausted,
			"%s, and too many agents are waiting for approval: an admin must first approve or deny the requests listed by `meshwright cluster requests`",
			request.Reason)
	}
	return admission{ops: ops, request: request}, nil
}

// checkNotShutOut refuses the agents of a quarantined or retired cluster. The status code makes the agents
// retry, so that an admin can approve them after the cluster is released.
func checkNotShutOut(st *state.State, cluster intent.Path) error {
	if st.IsShutOut(cluster) {
		return refusef(codes.FailedPrecondition, "the cluster %s is %s", cluster.ShortClusterName(), st.Get(cluster).ShutOutReason())
	}
	return nil
}
