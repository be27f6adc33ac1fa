version: "2"
formatters:
  enable: [gofumpt]
linters:
  enable:
    - bodyclose
    - copyloopvar
    - errorlint
    - misspell
    - nilerr
    - revive
    - unconvert
    - unparam
  settings:
    errorlint:
      # Errors of our own that are never wrapped, and io.EOF of a reader, are
      # compared as they are.
      comparison: false
      asserts: false
    staticcheck:
      # The defaults of staticcheck itself.
      checks: [all, -QF*, -ST1000, -ST1003, -ST1016, -ST1020, -ST1021, -ST1022, -ST1023]
    revive:
      rules:
        - name: exported
        - name: package-comments
        - name: var-naming
        - name: context-as-argument
  exclusions:
    presets:
      - std-error-handling
    rules:
      - path: _test\.go
        linters: [bodyclose, errcheck, ineffassign, nilerr, unparam]
issues:
  max-issues-per-linter: 0
  max-same-issues: 0
