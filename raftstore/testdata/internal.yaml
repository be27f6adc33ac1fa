# The specs of the objects that have no documents, by path.
/v2/projects/shop/groups/prod/traffic-groups/main: {}
/v2/cluster-providers/edge/clusters/a/agent: {joinTokens: [{hash: 0f1e, expiresAt: "2026-01-03T00:00:00Z", usedAt: "2026-01-02T00:00:00Z", usedBy: 2d3c}]}
/v2/shared-tokens/shops: {hash: 4b5a, provider: edge, labels: {tier: shop}, region: north, zone: north-1, expiresAt: "2026-02-01T00:00:00Z"}
/v2/join-requests/edge/c/6978: {reason: An admin has not approved it., address: 192.0.2.77, sharedToken: shops, expiresAt: "2026-01-03T00:00:00Z"}
/v2/key-sets/3c7e3e953c4d471bf3041e7066883d54: {uri: "https://login.example/keys", failure: The server does not answer.}
/v2/deadlines/20260102-030425: {until: "2026-01-02T03:04:25Z"}
# The store does not validate the chain, so this reuses the certificate and key of the agent CA.
/v2/mesh-ca:
  changedAt: "2026-01-02T00:00:00Z"
  current:
    chain: |
      -----BEGIN CERTIFICATE-----
      MIIBhzCCAS6gAwIBAgIUMAARGwS4SebkvKAqTNSao5RJEBwwCgYIKoZIzj0EAwIw
      EjEQMA4GA1UEAwwHZml4dHVyZTAgFw0yNjEyMjYxNDM0MjFaGA8yMTI2MTIwMjE0
      MzQyMVowEjEQMA4GA1UEAwwHZml4dHVyZTBZMBMGByqGSM49AgEGCCqGSM49AwEH
      A0IABAXK+tm5rp/i5v/G6XWe65qEF20iiZdJ0DdVjQub3gL989jmSETlH2+nsBCH
      TqfKQmC1ennrIm45uSMdllkwK96jYDBeMB0GA1UdDgQWBBQ2WjzGEhGq8xWDAqCB
      VFU/hsObxDAfBgNVHSMEGDAWgBQ2WjzGEhGq8xWDAqCBVFU/hsObxDAPBgNVHRMB
      Af8EBTADAQH/MAsGA1UdDwQEAwICBDAKBggqhkjOPQQDAgNHADBEAiB/d4Q4mev9
      oZFuLs+TJBZwfe4VMU0r8JmV6PixpbKQugIgFbrbARCM/TqEU7OpRLBA3a+x3+7Z
      VpmS4EN08ZA175I=
      -----END CERTIFICATE-----
    privateKey: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgv/ThPe3c34PB2Wr0
      6miVuclvMgOW9oWgHOxDztLCo5ShRANCAAQFyvrZua6f4ub/xul1nuuahBdtIomX
      SdA3VY0Lm94C/fPY5khE5R9vp7AQh06nykJgtXp56yJuObkjHZZZMCve
      -----END PRIVATE KEY-----
