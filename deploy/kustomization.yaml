# A Kustomize base for the nodes. It renders the Helm chart, so it needs Helm:
#
#   kustomize build --enable-helm deploy
#
# To customize it, list this directory in an overlay's resources, and patch the objects.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: meshwright
helmGlobals:
  chartHome: helm
helmCharts:
  - name: meshwright
    releaseName: meshwright
    namespace: meshwright
    valuesInline:
      # `meshwright admin init` creates these Secrets.
      tls: { members: members, server: server, clients: clients }
      encryptionKeys: keys
      settings: { admin: admin }
      # Create this claim with the access mode ReadWriteMany. The pods don't start without it.
      backups: { volume: { persistentVolumeClaim: { claimName: backups } } }
