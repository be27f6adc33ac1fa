apiVersion: v2
name: meshwright-installer
description: Applies this cluster's bundle from Meshwright, and keeps it up to date
type: application
version: 0.1.0
appVersion: 0.1.0
kubeVersion: ">=1.30.0-0"
