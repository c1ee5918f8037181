{{- if .Values.metrics.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "ottla.metadata" (list . "" (dict "labels" .Values.metrics.serviceMonitor.labels)) | nindent 2 }}
spec:
  # Only the headless Service has the port.
  selector:
    matchLabels:
      app.kubernetes.io/name: {{ include "ottla.name" . | quote }}
      app.kubernetes.io/instance: {{ .Release.Name | quote }}
  endpoints:
    - port: metrics
      {{- with .Values.metrics.serviceMonitor.interval }}
      interval: {{ . }}
      {{- end }}
      # The labels by which Strimzi's dashboards find a cluster.
      relabelings:
        - { targetLabel: strimzi_io_cluster, replacement: {{ include "ottla.fullname" . }} }
        - { targetLabel: strimzi_io_name, replacement: {{ include "ottla.fullname" . }}-kafka }
        - { targetLabel: kubernetes_pod_name, sourceLabels: [__meta_kubernetes_pod_name] }
      # The dashboard of kafka-exporter takes one instance for the whole cluster.
      metricRelabelings:
        - sourceLabels: [__name__]
          regex: kafka_(brokers|broker_info|topic_partition.*|consumergroup_.*)
          targetLabel: instance
          replacement: {{ include "ottla.fullname" . }}.{{ .Release.Namespace }}
{{- end }}
