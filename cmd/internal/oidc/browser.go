package oidc

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"time"

	"golang.org/x/oauth2"
)

// preferredAddr is the first choice for the redirect listener. Its fixed port supports providers that, contrary
// to RFC 8252, require the redirect URI's port to match.
const preferredAddr = "127.0.0.1:9017"

// SignInWithBrowser runs the authorization code flow with PKCE and a loopback redirect (RFC 8252). It calls
// show with the URL that the user must open, and waits for the redirect or until ctx is done.
func (p *Provider) SignInWithBrowser(ctx context.Context, show func(url string)) (*Session, error) {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", preferredAddr)
	if err != nil {
		listener, err = new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	}
	if err != nil {
		return nil, fmt.Errorf("listen for the provider's redirect: %w", err)
	}
	config := p.config
	config.RedirectURL = "http://" + listener.Addr().String() + "/callback"
	state := rand.Text()
	nonce := rand.Text()
	verifier := oauth2.GenerateVerifier()

	answers := make(chan url.Values, 1)
	server := &http.Server{Handler: newCallback(state, answers), ReadHeaderTimeout: 10 * time.Second}
	go func() { _ = server.Serve(listener) }() // stopped by Close
	defer server.Close()
	show(config.AuthCodeURL(state, oauth2.S256ChallengeOption(verifier), oauth2.SetAuthURLParam("nonce", nonce)))

	var answer url.Values
	select {
	case answer = <-answers:
	case <-ctx.Done():
		return nil, fmt.Errorf("interrupted: %w", ctx.Err())
	}
	switch {
	case answer.Has("iss") && answer.Get("iss") != p.session.Issuer: // RFC 9207
		return nil, errors.New("the response came from a different OIDC provider than the one that the hub is configured with")
	case answer.Has("error"):
		return nil, rejection(answer.Get("error"), answer.Get("error_description"))
	}
	token, err := config.Exchange(withClient(ctx, p.http), answer.Get("code"), oauth2.VerifierOption(verifier))
	if err != nil {
		return nil, explain(err)
	}
	session := p.session
	return &session, session.accept(token, nonce)
}

// newCallback returns a handler that sends the query of the first redirect with the expected state to answers.
// Any web page can send a request to this port, so a wrong state does not abort the sign-in.
func newCallback(state string, answers chan<- url.Values) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer := r.URL.Query()
		if subtle.ConstantTimeCompare([]byte(answer.Get("state")), []byte(state)) != 1 {
			http.Error(w, "This response belongs to a different sign-in attempt. Open the URL that is shown in the terminal.",
				http.StatusBadRequest)
			return
		}
		const page = "You can close this tab. The terminal shows the result.\n"
		// The browser must receive the whole page before the server closes.
		w.Header().Set("Content-Length", fmt.Sprint(len(page)))
		fmt.Fprint(w, page)
		_ = http.NewResponseController(w).Flush() // the response is valid even if the browser has disconnected
		select {
		case answers <- answer:
		default:
		}
	})
}
