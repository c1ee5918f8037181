{{- $name := include "ottla.fullname" . }}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- if and $installed (ne (dig "metadata" "annotations" "checksum/template" "" $installed) (include "ottla.nodeTemplate" . | sha256sum)) }}
{{- /* The hook runs before the release's ConfigMap changes, so it has its own. */}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "ottla.hookMetadata" (list . "-check" "pre-upgrade") | nindent 2 }}
data:
  server.properties: {{ include "ottla.properties" . | trim | toJson }}
  {{- range list "start" "check" }}
  {{ . }}: {{ $.Files.Get (print "files/" .) | replace "\r" "" | toJson }}
  {{- end }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "ottla.hookMetadata" (list . "-check" "pre-upgrade") | nindent 2 }}
spec:
  backoffLimit: 0
  template:
    metadata:
      labels: {{ .Values.commonLabels | default dict | toJson }}
    spec:
      restartPolicy: Never
      {{- with (.Values.affinity).nodeAffinity }}
      affinity: { nodeAffinity: {{ toJson . }} }
      {{- end }}
      {{- include "ottla.pod" (list . "-check") | nindent 6 }}
        - { name: data, emptyDir: {} }
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
      containers:
        - name: check
          command: [bash, /config/check]
          resources: {{ include "ottla.jobResources" . }}
          {{- include "ottla.nodeContainer" (list . (printf "value: %s-0" $name)) | nindent 10 }}
            {{- $voters := include "ottla.readiness" . | trunc 3 }}
            {{- $isRolling := ne ((.Values.updateStrategy).type | toString) "OnDelete" }}
            {{- if and $isRolling (eq (len $voters) 3) (contains "+" $voters) (ne .Values.listeners.client.protocol "PLAINTEXT") }}
            - { name: RUNNING_NODE, value: {{ $name }}-{{ regexFind "^-*" $voters | len }}.{{ include "ottla.domain" . }} }
            - { name: STOP_ALL, value: {{ include "ottla.stopAll" . | toJson }} }
            {{- end }}
{{- end }}
