{{- if .Values.metrics.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "ottla.metadata" (list . "") | nindent 2 }}
    {{- range $name, $value := .Values.metrics.serviceMonitor.labels }}
    {{ quote $name }}: {{ quote $value }}
    {{- end }}
spec:
  # Only the headless Service has the port.
  selector:
    matchLabels:
      app.kubernetes.io/name: {{ include "ottla.name" . | quote }}
      app.kubernetes.io/instance: {{ .Release.Name | quote }}
  endpoints:
    - port: metrics
      interval: {{ .Values.metrics.serviceMonitor.interval }}
      # The labels by which Strimzi's dashboards find a cluster.
      relabelings:
        - { targetLabel: strimzi_io_cluster, replacement: {{ include "ottla.fullname" . }} }
        - { targetLabel: strimzi_io_name, replacement: {{ include "ottla.fullname" . }}-kafka }
        - { targetLabel: kubernetes_pod_name, sourceLabels: [__meta_kubernetes_pod_name] }
{{- end }}
