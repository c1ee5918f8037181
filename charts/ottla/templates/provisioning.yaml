{{- if and .Values.provisioning.topics (dig "enabled" true .Values.provisioning) }}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "ottla.hookMetadata" (list . "-provisioning" "post-install,post-upgrade") | nindent 2 }}
spec:
  backoffLimit: 2
  template:
    metadata:
      labels: {{ .Values.commonLabels | default dict | toJson }}
    spec:
      {{- include "ottla.scriptPod" (list . "provisioning") | nindent 6 }}
{{- end }}
