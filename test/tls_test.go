package test

import (
	"crypto/tls"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/istiod"
	"github.com/meshwright/meshwright/test/meshwright"
)

// TestTLS checks that a stock istiod is recognized by its SNI, and that a renewed
// certificate is served without a restart.
func TestTLS(t *testing.T) {
	t.Parallel()
	const name = "shop-1.edge.example"
	old, renewed := accesstest.NewCA(t), accesstest.NewCA(t)
	cert, key := old.ServerFiles(name)
	h := meshwright.Start(t, "--xds-cert", cert, "--xds-key", key)
	h.Run(t, "", "apply", "-f", exampleFile)
	config := istiod.Config{
		ConfigSource: h.TLSAddr(),
		TLS:          &istiod.TLS{CACert: testfile.Read(t, old.CAFile), SNI: name, SubjectAltNames: []string{name}},
	}
	waitForBundle(t, h, istiod.Start(t, config), "edge/shop-1")

	newCert, newKey := renewed.ServerFiles(name)
	testfile.Write(t, cert, testfile.Read(t, newCert))
	testfile.Write(t, key, testfile.Read(t, newKey))
	config.TLS.CACert = testfile.Read(t, renewed.CAFile)
	wait.Until(t, "the renewed certificate to be served", func() error {
		conn, err := tls.Dial("tcp", h.TLSAddr(), &tls.Config{ServerName: name, RootCAs: renewed.Pool, NextProtos: []string{"h2"}})
		if err == nil {
			conn.Close()
		}
		return err
	})
	waitForBundle(t, h, istiod.Start(t, config), "edge/shop-1")
}

// TestIstiodNeedsPermission checks that a node that requires client credentials serves a stock istiod as soon
// as the cluster record allows unauthenticated clients.
func TestIstiodNeedsPermission(t *testing.T) {
	t.Parallel()
	const name = "shop-1.edge.example"
	authority := accesstest.NewCA(t)
	cert, key := authority.ServerFiles(name)
	h := meshwright.Start(t, "--xds-cert", cert, "--xds-key", key, "--xds-client-ca", authority.CAFile)
	h.Run(t, "", "apply", "-f", exampleFile)
	config := istiod.Config{ConfigSource: h.TLSAddr(), TLS: &istiod.TLS{CACert: testfile.Read(t, authority.CAFile), SNI: name}}
	waiting := istiod.Launch(t, config)
	wait.ForText(t, wait.Limit, "the cluster record does not set allowUnauthenticated", h.Logs)
	waiting.Kill() // istiod would give up after 20 seconds
	h.Run(t, strings.ReplaceAll(testfile.Read(t, exampleFile), "\n  configSourceHosts:", "\n  allowUnauthenticated: true\n  configSourceHosts:"), "apply", "-f", "-")
	waitForBundle(t, h, istiod.Start(t, config), "edge/shop-1")
}

// TestUnreachableConfigSource shows how a stock istiod behaves when its configuration source is
// down. This is why a store needs more than one node.
func TestUnreachableConfigSource(t *testing.T) {
	t.Parallel()
	h := meshwright.Start(t)
	h.Stop(t)
	i := istiod.Launch(t, istiod.Config{ConfigSource: h.XDSAddr(1)})
	select {
	case <-i.Exited():
	case <-time.After(wait.Limit):
		t.Fatal("istiod still runs without its source")
	}
	if want := "failed running"; !strings.Contains(i.Logs(), want) {
		t.Errorf("istiod's log does not contain %q", want)
	}
}
