apiVersion: v2
name: meshwright-relay
description: Gives this cluster's istiods their configuration from Meshwright, also while Meshwright can't be reached
type: application
version: 0.1.0
appVersion: 0.1.0
kubeVersion: ">=1.30.0-0"
