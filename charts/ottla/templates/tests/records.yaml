apiVersion: v1
kind: Pod
metadata:
  {{- include "ottla.metadata" (list . "-test") | nindent 2 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  {{- include "ottla.scriptPod" (list . "test") | nindent 2 }}
