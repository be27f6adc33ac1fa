{{ include "meshwright.serviceAccount" . }}
