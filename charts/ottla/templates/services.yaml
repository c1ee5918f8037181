{{- $selector := include "ottla.selector" . | fromYaml }}
apiVersion: v1
kind: Service
metadata:
  {{- include "ottla.metadata" (list . "") | nindent 2 }}
spec:
  selector: {{ toJson $selector }}
  ports:
    - { name: client, port: 9092, targetPort: client }
    {{- if .Values.schemaRegistry.enabled }}
    - { name: registry, port: 8081, targetPort: registry }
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
{{- $list := eq $service.type "NodePort" | ternary "nodePorts" "loadBalancerNames" }}
{{- if lt (len (get $service $list)) (int .Values.replicaCount) }}
{{- fail (printf "externalAccess.service.%s needs an entry for each node" $list) }}
{{- end }}
{{- range $id := until (int .Values.replicaCount) }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "ottla.metadata" (list $ (printf "-%d-external" $id)) | nindent 2 }}
  annotations: {{ toJson $service.annotations }}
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
      {{- if eq $service.type "NodePort" }}
      nodePort: {{ index $service.nodePorts $id | int }}
      {{- end }}
{{- end }}
{{- end }}
