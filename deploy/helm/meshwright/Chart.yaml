apiVersion: v2
name: meshwright
description: Configures Istio in many clusters from one place
type: application
version: 0.1.0
appVersion: 0.1.0
kubeVersion: ">=1.30.0-0"
