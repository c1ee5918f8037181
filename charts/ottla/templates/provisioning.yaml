{{- if .Values.provisioning.topics }}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "ottla.metadata" (list . "-provisioning") | nindent 2 }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 2
  template:
    spec:
      {{- include "ottla.scriptPod" (list . "provisioning") | nindent 6 }}
{{- end }}
