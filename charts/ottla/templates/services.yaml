{{- $selector := include "ottla.selector" . | fromYaml }}
{{- $main := .Values.service | default dict }}
apiVersion: v1
kind: Service
metadata:
  {{- include "ottla.metadata" (list . "" (dict "annotations" $main.annotations)) | nindent 2 }}
spec:
  type: {{ $main.type | default "ClusterIP" }}
  selector: {{ toJson $selector }}
  ports:
    - { name: client, port: 9092, targetPort: client{{ with ($main.nodePorts).client }}, nodePort: {{ int . }}{{ end }} }
    {{- if .Values.externalAccess.enabled }}
    - { name: external, port: 9095, targetPort: external{{ with ($main.nodePorts).external }}, nodePort: {{ int . }}{{ end }} }
    {{- end }}
    {{- if .Values.schemaRegistry.enabled }}
    - { name: registry, port: 8081, targetPort: registry }
    {{- end }}
    {{- if (.Values.proxy).enabled }}
    - { name: proxy, port: 8082, targetPort: proxy }
    {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "ottla.metadata" (list . "-headless") | nindent 2 }}
spec:
  clusterIP: None
  # The nodes must find each other before they are ready.
  publishNotReadyAddresses: true
  selector: {{ toJson $selector }}
  ports:
    - { name: client, port: 9092, targetPort: client }
    - { name: metrics, port: 9404, targetPort: metrics }
{{- if .Values.console.enabled }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "ottla.metadata" (list . "-console") | nindent 2 }}
spec:
  # Each node has its own sessions.
  sessionAffinity: ClientIP
  selector: {{ toJson $selector }}
  ports:
    - { name: console, port: 9021, targetPort: console }
{{- end }}
{{- if .Values.externalAccess.enabled }}
{{- $service := .Values.externalAccess.service }}
{{- range $id := until (int .Values.replicaCount) }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "ottla.metadata" (list $ (printf "-%d-external" $id) (dict "annotations" $service.annotations)) | nindent 2 }}
spec:
  type: {{ $service.type }}
  # A node leads partitions before it is ready, and until it has handed them over.
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: {{ include "ottla.fullname" $ }}-{{ $id }}
  ports:
    - name: external
      port: 9095
      targetPort: external
      {{- /* checks.yaml reports a list that is too short. */}}
      {{- if and (eq $service.type "NodePort") (lt $id (len $service.nodePorts)) }}
      nodePort: {{ index $service.nodePorts $id | int }}
      {{- end }}
{{- end }}
{{- end }}
