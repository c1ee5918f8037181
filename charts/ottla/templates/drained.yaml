{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "ottla.fullname" .) }}
{{- $count := int .Values.replicaCount }}
{{- if and $installed (gt (int $installed.spec.replicas) $count) }}
{{- /* The hook runs before the ConfigMap changes, so the count is a variable. */}}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "ottla.hookMetadata" (list . "-drained" "pre-upgrade") | nindent 2 }}
spec:
  backoffLimit: 0
  template:
    metadata:
      labels: {{ .Values.commonLabels | default dict | toJson }}
    spec:
      {{- include "ottla.scriptPod" (list . "drained") | nindent 6 }}
            - { name: REMAINING_NODES, value: "{{ $count }}" }
{{- end }}
