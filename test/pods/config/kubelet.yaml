apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
# Only the node's own network reaches the kubelet.
authentication: { anonymous: { enabled: true }, webhook: { enabled: false } }
authorization: { mode: AlwaysAllow }
clusterDNS: ["{{.NodeIP}}"]
clusterDomain: cluster.local
resolvConf: ""
cgroupDriver: cgroupfs
# The kubelet takes the host as it is.
failCgroupV1: false
failSwapOn: false
protectKernelDefaults: true
oomScoreAdj: 0
maxOpenFiles: {{.OpenFiles}}
volumePluginDir: "{{.Dir}}/plugins"
# A full disk is no reason to remove images, which can't be pulled again.
imageGCHighThresholdPercent: 100
evictionHard: { memory.available: 100Mi }
