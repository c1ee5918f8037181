{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "ottla.fullname" .) }}
{{- $count := int .Values.replicaCount }}
{{- if and $installed (gt (int $installed.spec.replicas) $count) }}
{{- /* The hook runs before the ConfigMap changes, so the count is a variable. */}}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "ottla.metadata" (list . "-drained") | nindent 2 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 0
  template:
    spec:
      {{- include "ottla.scriptPod" (list . "drained") | nindent 6 }}
            - { name: REMAINING_NODES, value: "{{ $count }}" }
{{- end }}
