package agent

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/meshca"
)

// renewalInterval is how often the agent checks with the hub whether its certificate is due for renewal.
const renewalInterval = 10 * time.Minute

// renewer renews the agent's certificate as often as the mesh CA, by the hub's clock. It also renews the
// certificate when the hub's CAs have changed, or when the hub refuses the certificate.
type renewer struct {
	upstream    *upstream
	identity    *identityFile
	clock       *hubClock
	accessClock *accessClock
	log         *slog.Logger

	isIPv6Only bool // see [Config.IsIPv6Only]

	wake            chan struct{}
	isRefused       atomic.Bool // a node has refused the certificate
	lacksCA         atomic.Bool // a node has signed with a key that the agent does not recognize
	needsCheck      atomic.Bool // the local clock may have jumped
	hopeless        *identity   // the identity that a node has permanently refused to renew
	isCheckComplete bool        // the last check does not need to be retried
	failure         string      // the error from the last renewal
}

// linkServed tells the renewer that the hub can be reached.
func (r *renewer) linkServed() {
	select {
	case r.wake <- struct{}{}:
	default: // a wakeup is already pending
	}
}

// checkSoon makes the renewer read the hub's clock now, or as soon as the hub can be reached.
func (r *renewer) checkSoon() {
	r.needsCheck.Store(true)
	r.linkServed()
}

// linkFailed tells the renewer why a stream ended. The link's backoff therefore also paces the retries of an
// agent that is waiting for approval.
func (r *renewer) linkFailed(err error) {
	switch {
	case errors.Is(err, errUnknownCA):
		r.lacksCA.Store(true)
	case status.Code(err) == codes.Unauthenticated:
		r.isRefused.Store(true)
	default:
		return
	}
	r.linkServed()
}

// run renews the certificate until ctx ends.
func (r *renewer) run(ctx context.Context) error {
	ticker := time.NewTicker(renewalInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
			r.hopeless = nil
			r.isCheckComplete = false
		case <-r.wake:
		}
		if r.needsCheck.Swap(false) {
			r.isCheckComplete = false
		}
		isRefused := r.isRefused.Swap(false) && r.hopeless != r.identity.current.Load()
		isDue := r.lacksCA.Swap(false) || isRefused
		if !isDue && !r.isCheckComplete {
			var err error
			isDue, err = r.check(ctx)
			r.isCheckComplete = err == nil // the link already logs that no node responds
		}
		if isDue {
			r.tryRenewal(ctx, isRefused)
		}
	}
}

// check updates the hub clock, and reports whether the certificate is due for renewal.
func (r *renewer) check(ctx context.Context) (isDue bool, err error) {
	var info *agentpb.HubInfo
	err = r.upstream.call(ctx, func(ctx context.Context, conn *grpc.ClientConn) (err error) {
		info, err = agentpb.NewEnrollmentClient(conn).GetHubInfo(ctx, &agentpb.HubInfoRequest{})
		return err
	})
	if err != nil {
		return false, err
	}
	now := time.Unix(info.UnixTime, 0)
	r.clock.set(now)
	r.accessClock.set(now)
	id := r.identity.current.Load()
	age := now.Sub(id.certificate.NotBefore)
	lifetime := id.certificate.NotAfter.Sub(id.certificate.NotBefore)
	maxAge := min(meshca.RenewalInterval, lifetime/3) // the lifetime is short if the agent CA is about to expire
	return age > maxAge || !slices.Equal(info.Authorities, access.KeyFingerprints(id.cas)), nil
}

func (r *renewer) tryRenewal(ctx context.Context, isRefused bool) {
	id := r.identity.current.Load()
	err := r.renew(ctx, id, isRefused)
	if err == nil || ctx.Err() != nil {
		r.failure = ""
		return
	}
	// After a final rejection, more attempts would only use up the hub's limit for this address.
	r.isCheckComplete = isFinalRejection(err)
	if r.isCheckComplete {
		r.hopeless = id
	}
	if reason := reasonOf(err); reason != r.failure { // each reason is logged once
		r.failure = reason
		r.log.Warn("failed to renew the agent's certificate, will retry", "notAfter", id.certificate.NotAfter, "error", reason)
	}
}

// renew replaces the identity old. isRefused indicates that the hub refused the old certificate, so the agent
// must reconnect afterward.
func (r *renewer) renew(ctx context.Context, old *identity, isRefused bool) error {
	r.identity.replacing.Lock()
	defer r.identity.replacing.Unlock()
	if old != r.identity.current.Load() { // the agent has joined again meanwhile
		return nil
	}
	key, request, err := r.identity.nextKey()
	if err != nil {
		return err
	}
	signature, err := access.Sign(old.key, access.RenewalSignature, request)
	if err != nil {
		return err
	}
	return r.upstream.call(ctx, func(ctx context.Context, conn *grpc.ClientConn) error {
		credentials, err := agentpb.NewEnrollmentClient(conn).Renew(ctx, &agentpb.RenewRequest{
			Certificate: old.certificate.Raw, CertificateRequest: request, Signature: signature, IsIpv6Only: r.isIPv6Only,
		})
		if err != nil {
			return err
		}
		id, err := newIdentity(credentials, old.cluster, key, old.tokenHash)
		if err != nil {
			return err
		}
		if err := r.identity.store(id); err != nil {
			return err
		}
		if isRefused {
			r.upstream.reconnect(conn)
		}
		r.log.Info("renewed the agent's certificate", "notAfter", id.certificate.NotAfter)
		return nil
	})
}

// isFinalRejection reports whether every node would reject the certificate request with the same error, so that
// retrying is pointless.
func isFinalRejection(err error) bool {
	return slices.Contains([]codes.Code{codes.Unauthenticated, codes.PermissionDenied, codes.InvalidArgument, codes.NotFound},
		status.Code(err))
}
