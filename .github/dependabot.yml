version: 2
updates:
  # These modules build our code, and must agree on their versions. The other modules build third-party programs for the tests.
  - package-ecosystem: gomod
    directories: [/, /test, /test/bench]
    schedule:
      interval: weekly
    groups:
      go:
        patterns: ["*"]
      go-security:
        applies-to: security-updates
        patterns: ["*"]
    ignore:
      # These move only with Istio's release: see CONTRIBUTING.md.
      - dependency-name: istio.io/*
      - dependency-name: github.com/envoyproxy/*
      - dependency-name: k8s.io/*
      - dependency-name: sigs.k8s.io/*
      # go.mod gives the reasons for these limits.
      - dependency-name: github.com/hashicorp/raft
        versions: [">= 1.8"]
      - dependency-name: github.com/spiffe/go-spiffe/v2
        versions: [">= 2.10"]
      - dependency-name: go.opentelemetry.io/otel/exporters/otlp/*
        versions: [">= 1.48"]
      - dependency-name: go.opentelemetry.io/proto/otlp
        versions: [">= 1.12"]
      - dependency-name: google.golang.org/grpc
        versions: [">= 1.85"]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]
