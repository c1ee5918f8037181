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
      {{- $protocol := .Values.listeners.client.protocol }}
      {{- with $secret := .Values.metrics.serviceMonitor.existingSecret }}
      {{- if hasPrefix "SASL" $protocol }}
      basicAuth:
        username: { name: {{ quote $secret }}, key: username }
        password: { name: {{ quote $secret }}, key: password }
      {{- end }}
      {{- if hasSuffix "SSL" $protocol }}
      scheme: https
      tlsConfig:
        # Prometheus connects to the address of a pod, and all pods have one certificate.
        serverName: {{ include "ottla.fullname" $ }}-0.{{ include "ottla.domain" $ }}
        ca: { secret: { name: {{ quote $.Values.tls.existingSecret }}, key: ca.crt } }
        {{- if eq $.Values.tls.sslClientAuth "required" }}
        cert: { secret: { name: {{ quote $secret }}, key: tls.crt } }
        keySecret: { name: {{ quote $secret }}, key: tls.key }
        {{- end }}
      {{- end }}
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
