version: "2"
formatters:
  enable: [gofumpt]
linters:
  enable:
    - bodyclose
    - copyloopvar
    - errorlint
    - lll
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
    lll:
      line-length: 140
      tab-width: 4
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
        linters: [bodyclose, errcheck, ineffassign, lll, nilerr, unparam]
      # S2 is part of the store's format, so its successor can't replace it.
      - linters: [staticcheck]
        text: 'SA1019: .*/s2\.Encode is deprecated'
      # Comments and struct tags may be longer.
      - linters: [lll]
        source: '^\s*//|^.{1,100} // |`(json|cbor|yaml):.*`'
      # So may a line that ends with a long string, because a message is never split.
      - linters: [lll]
        source: '^[^"]*("([^"\\]|\\.)*"[^"]*)*"([^"\\]|\\.){60,}"[,)} +]*$|`[^`]{60,}`[,)} +]*$'
issues:
  max-issues-per-linter: 0
  max-same-issues: 0
