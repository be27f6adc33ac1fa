# Kinds that the example lacks.
apiVersion: meshwright.io/v1
kind: Project
metadata: {name: shop}
spec: {clusters: ["*"], namespaces: [shop], resourceKinds: [Telemetry], externalHosts: [example]}
---
apiVersion: meshwright.io/v1
kind: LogicalCloud
metadata: {name: shared, project: shop}
spec: {namespace: shared}
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: payments, project: shop, group: prod}
spec: {app: frontend, labels: {app: frontend}, host: payments.example, port: 443}
---
apiVersion: meshwright.io/v1
kind: IstioResource
metadata: {name: logs, project: shop, group: prod}
spec: {clusters: [shop-1], resource: {apiVersion: telemetry.istio.io/v1, kind: Telemetry, metadata: {name: logs, namespace: shop}, spec: {}}}
---
apiVersion: meshwright.io/v1
kind: RoleBinding
metadata: {name: viewers}
spec: {role: viewer, project: shop, subjects: [{user: "https://id.example#ann"}]}
