{{- $template := include "ottla.nodeTemplate" . }}
{{- /* For _upgrade.tpl. The path tells two copies of this chart in one release apart. */}}
{{- $annotations := dict "checksum/template" (sha256sum $template) "ottla/chart" .Template.BasePath }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "ottla.metadata" (list . "" (dict "annotations" $annotations)) | nindent 2 }}
spec:
  replicas: {{ .Values.replicaCount }}
  serviceName: {{ include "ottla.fullname" . }}-headless
  # No voter is ready before the others run. An upgrade still replaces one pod at a time.
  podManagementPolicy: Parallel
  {{- if eq ((.Values.updateStrategy).type | toString) "OnDelete" }}
  updateStrategy: { type: OnDelete, rollingUpdate: null }
  {{- else }}
  updateStrategy: { type: RollingUpdate }
  {{- end }}
  selector:
    matchLabels:
      {{- include "ottla.selector" . | nindent 6 }}
  template:
    {{- $template | nindent 4 }}
  {{- if .Values.persistence.enabled }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: {{ .Values.persistence.size }} } }
        {{- with include "ottla.storageClass" . }}
        storageClassName: {{ eq . "-" | ternary "" . | quote }}
        {{- end }}
  {{- end }}
