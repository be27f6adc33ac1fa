# Three apps run as the default account, and three as the chart's account.
apiVersion: apps/v1
kind: Deployment
metadata: {name: db}
spec:
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec: {containers: [{name: main}]}
---
apiVersion: v1
kind: Service
metadata: {name: db, labels: {app: db}}
spec: {selector: {app: db}, ports: [{name: mysql, port: 3306}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shipping}
spec:
  selector: {matchLabels: {app: shipping}}
  template:
    metadata: {labels: {app: shipping}}
    spec: {containers: [{name: main}]}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: report}
spec: {jobTemplate: {spec: {template: {metadata: {labels: {app: report}}, spec: {containers: [{name: main}]}}}}}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: logs, annotations: {iam.example.com/role: logs}}
imagePullSecrets: [{name: registry}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: logs}
roleRef: {kind: Role, name: logs}
subjects: [{kind: ServiceAccount, name: logs, namespace: shop}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: logs}
spec:
  selector: {matchLabels: {app: logs}}
  template:
    metadata: {labels: {app: logs}}
    spec: {serviceAccountName: logs, containers: [{name: main}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: reader}
spec:
  selector: {matchLabels: {app: reader}}
  template:
    metadata: {labels: {app: reader}}
    spec: {serviceAccountName: logs, containers: [{name: main}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: writer}
spec:
  replicas: 3
  selector: {matchLabels: {app: writer}}
  template:
    metadata: {labels: {app: writer}}
    spec: {serviceAccountName: logs, containers: [{name: main}]}
---
apiVersion: v1
kind: Service
metadata: {name: writer-headless, labels: {app: writer}}
spec: {clusterIP: None, selector: {app: writer}, ports: [{name: gossip, port: 7946}, {name: grpc, port: 9095}]}
---
apiVersion: v1
kind: Pod
metadata: {name: reader-0, labels: {app: reader}, ownerReferences: [{kind: StatefulSet, name: reader, controller: true}]}
spec: {serviceAccountName: logs, containers: [{name: main}, {name: istio-proxy}]}
status: {podIP: 192.0.2.8}
---
# Neither a hook nor an operator's workload can be patched.
apiVersion: batch/v1
kind: Job
metadata: {name: migrate, annotations: {helm.sh/hook: pre-install}}
spec: {template: {metadata: {labels: {app: migrate}}, spec: {containers: [{name: main}]}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: queue, ownerReferences: [{kind: Queue, name: queue, controller: true}]}
spec:
  selector: {matchLabels: {app: queue}}
  template:
    metadata: {labels: {app: queue}}
    spec: {containers: [{name: main}]}
