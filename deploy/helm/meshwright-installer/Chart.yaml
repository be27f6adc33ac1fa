apiVersion: v2
name: meshwright-installer
description: Installs what Meshwright generates for this cluster, and keeps it installed
type: application
version: 0.1.0
appVersion: 0.1.0
kubeVersion: ">=1.30.0-0"
