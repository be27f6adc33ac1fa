apiVersion: v1
kind: ServiceAccount
metadata: { name: report, namespace: shop }
---
apiVersion: batch/v1
kind: CronJob
metadata: { name: report, namespace: shop }
spec:
  schedule: "@daily"
  suspend: true # the test starts the runs
  jobTemplate:
    spec:
      template:
        metadata:
          labels: { app: report }
        spec:
          serviceAccountName: report
          restartPolicy: Never
          containers: [{ name: app, image: "localhost/app:1", args: [get, "http://stock.shop.mesh.internal:8080/items"] }]
