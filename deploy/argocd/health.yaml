# Argo CD's health check for IntentSets. This file is a patch for the ConfigMap argocd-cm: use it with `kubectl patch` or
# as a kustomize patch, or copy its key. `kubectl apply` would remove Argo CD's other settings. See docs/tasks/gitops.md.
apiVersion: v1
kind: ConfigMap
metadata:
  name: argocd-cm
data:
  resource.customizations.health.meshwright.io_IntentSet: |
    local healthOfState = {
      Ready = "Healthy",
      Progressing = "Progressing",
      Waiting = "Progressing",
      RollingOut = "Progressing",
      Unavailable = "Progressing",
      Paused = "Suspended",
    }
    local status = obj.status or {}
    if status.observedGeneration == obj.metadata.generation then
      for _, condition in ipairs(status.conditions or {}) do
        if condition.type == "Ready" then
          return { status = healthOfState[condition.reason] or "Degraded", message = condition.reason .. ": " .. condition.message }
        end
      end
    end
    return { status = "Progressing", message = "the controller has not seen this generation yet" }
