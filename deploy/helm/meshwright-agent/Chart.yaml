apiVersion: v2
name: meshwright-agent
description: Delivers Meshwright's configuration to this cluster's istiods and API server, even while Meshwright is unreachable
type: application
version: 0.1.0
appVersion: 0.1.0
kubeVersion: ">=1.30.0-0"
