apiVersion: v1
kind: Pod
metadata:
  {{- $annotations := dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation" }}
  {{- include "ottla.metadata" (list . "-test" (dict "annotations" $annotations)) | nindent 2 }}
spec:
  {{- include "ottla.scriptPod" (list . "test") | nindent 2 }}
