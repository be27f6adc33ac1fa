apiVersion: v2
name: meshwright-controller
description: Applies the IntentSets of a management cluster to Meshwright's hub, and reports their status
type: application
version: 0.1.0
appVersion: 0.1.0
kubeVersion: ">=1.30.0-0"
