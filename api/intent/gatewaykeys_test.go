package intent

import (
	"bytes"
	"encoding/json"
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
)

func TestKeyValues(t *testing.T) {
	stored := &v1.ClusterSpec{ConfigSourceHosts: []string{"MESH.example"}, Gateways: []v1.Gateway{{Name: "gw", Role: v1.Ingress, Ports: &v1.GatewayPorts{HTTP: 8080}}}}
	before, _ := json.Marshal(stored)
	got, err := WithKeyValues(stored, map[string]string{
		"istioIngressGatewayAddress": "192.0.2.1", "istioIngressGatewayPort": "32001", "istioIngressGatewayInternalPort": "15443",
		"istioIngressGatewayHttpPort": "80", "istioIngressGatewayHttpsPort": "8443",
	})
	if err != nil {
		t.Fatal(err)
	}
	want := []v1.Gateway{
		{
			Name: "gw", Role: v1.Ingress, Namespace: "istio-system", Selector: map[string]string{"istio": "gw"},
			Addresses: []string{"192.0.2.1"}, Ports: &v1.GatewayPorts{TLS: 15443, HTTP: 80, HTTPS: 8443},
		},
		{
			Name: "eastwestgateway", Role: v1.EastWest, Namespace: "istio-system", Selector: map[string]string{"istio": "ingressgateway"},
			Addresses: []string{"192.0.2.1"}, Ports: &v1.GatewayPorts{TLS: 32001, HTTP: 80, HTTPS: 443},
		},
	}
	if diff := cmp.Diff(want, got.Gateways); diff != "" {
		t.Errorf("gateways (-want +got):\n%s", diff)
	}
	if after, _ := json.Marshal(stored); !bytes.Equal(before, after) {
		t.Errorf("the stored record changed:\n%s\n%s", before, after)
	}
	_, err = WithKeyValues(stored, map[string]string{"color": "red", "istioIngressGatewayAddress": "a b", "istioIngressGatewayPort": "0x1", "istioIngressGatewayHttpPort": "0"})
	wantErr := []field.Violation{
		{Field: "/color", Message: "is not a supported key: supported keys are istioIngressGatewayAddress, istioIngressGatewayHttpPort, istioIngressGatewayHttpsPort, istioIngressGatewayInternalPort, istioIngressGatewayPort"},
		{Field: "/istioIngressGatewayAddress", Message: `"a b" is neither an IP address nor a host name`},
		{Field: "/istioIngressGatewayHttpPort", Message: "must be from 1 to 65535, but is 0"},
		{Field: "/istioIngressGatewayPort", Message: `"0x1" is not a port number`},
	}
	var e *Error
	if !errors.As(err, &e) {
		t.Fatal(err)
	}
	if diff := cmp.Diff(wantErr, e.Violations); diff != "" {
		t.Errorf("violations (-want +got):\n%s", diff)
	}
}
