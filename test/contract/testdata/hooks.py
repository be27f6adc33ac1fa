"""Hooks for Schemathesis."""

import schemathesis


@schemathesis.hook
def before_call(context, case, kwargs):
    """Drops the random options that would get most writes rejected regardless of their bodies. Deletions keep them."""
    if case.method in ("POST", "PUT", "PATCH"):
        for name in ("If-Match", "If-None-Match", "Idempotency-Key", "Meshwright-Lease"):
            case.headers.pop(name, None)
        for name in ("confirm", "rollout", "set", "prune", "project", "group"):
            case.query.pop(name, None)
