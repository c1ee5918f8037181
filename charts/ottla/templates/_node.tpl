{{/* The variables of a node, except POD_NAME and the user's. */}}
{{- define "ottla.nodeVariables" -}}
{{- $protocol := .Values.listeners.client.protocol -}}
- { name: POD_DOMAIN, value: {{ include "ottla.domain" . }} }
- { name: VOTER_COUNT, value: "{{ min .Values.replicaCount 3 }}" }
{{- include "ottla.clientVariables" (list . "$(POD_NAME).$(POD_DOMAIN)") | nindent 0 }}
{{- if .Values.brokerRackAssignment }}
- name: KAFKA_CFG_BROKER_RACK
  valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } }
{{- end }}
{{- if hasSuffix "SSL" $protocol }}
- { name: KAFKA_CFG_SSL_KEYSTORE_KEY_FILE, value: /tls/tls.key }
- { name: KAFKA_CFG_SSL_KEYSTORE_CERTIFICATE_CHAIN_FILE, value: /tls/tls.crt }
{{- end }}
{{- if hasPrefix "SASL" $protocol }}
- { name: KAFKA_CLIENT_USERS, value: {{ join "," .Values.sasl.client.users | quote }} }
- { name: KAFKA_INTER_BROKER_USER, value: inter_broker_user }
{{- include "ottla.password" (list . "KAFKA_CLIENT_PASSWORDS" "client-passwords") | nindent 0 }}
{{- include "ottla.password" (list . "KAFKA_INTER_BROKER_PASSWORD" "inter-broker-password") | nindent 0 }}
{{- include "ottla.password" (list . "KAFKA_CONTROLLER_PASSWORD" "controller-password") | nindent 0 }}
{{- end }}
- name: OTTLA_SCHEMA_REGISTRY_LISTENER
  value: "{{ if .Values.schemaRegistry.enabled }}{{ if hasSuffix "SSL" $protocol }}https://{{ end }}:8081{{ end }}"
{{- if .Values.console.enabled }}
- { name: OTTLA_CONSOLE_HOST, value: 0.0.0.0 }
{{- end }}
{{- with .Values.console.origin }}
- { name: OTTLA_CONSOLE_ORIGIN, value: {{ quote . }} }
{{- end }}
{{- if (.Values.proxy).enabled }}
- { name: OTTLA_PROXY_PORT, value: '8082' }
# A consumer instance lives in one node.
- { name: OTTLA_PROXY_ADVERTISED_URL, value: "http{{ if hasSuffix "SSL" $protocol }}s{{ end }}://$(POD_NAME).$(POD_DOMAIN):8082" }
{{- end }}
{{- with .Values.tieredStorage.location }}
- { name: OTTLA_REMOTE_STORAGE, value: {{ quote . }} }
{{- end }}
{{- if .Values.externalAccess.enabled }}
{{- $service := .Values.externalAccess.service }}
- { name: HOST_IP, valueFrom: { fieldRef: { fieldPath: status.hostIP } } }
- name: EXTERNAL_ADDRESSES
  {{- if eq $service.type "NodePort" }}
  value: "{{ range $service.nodePorts }}{{ $service.domain }}:{{ int . }} {{ end }}"
  {{- else }}
  value: "{{ range $service.loadBalancerNames }}{{ . }}:9095 {{ end }}"
  {{- end }}
{{- end }}
{{- end }}

{{/* What the container of a node shares with its check. Takes the root and the value of POD_NAME. */}}
{{- define "ottla.nodeContainer" -}}
{{- $root := first . }}
{{- include "ottla.container" $root }}
  - { name: data, mountPath: /data }
  {{- range $root.Values.extraVolumeMounts }}
  - {{ toJson . }}
  {{- end }}
{{- with $root.Values.extraEnvVarsSecret }}
envFrom:
  - secretRef: { name: {{ quote . }} }
{{- end }}
env:
  - { name: POD_NAME, {{ last . }} }
  {{- include "ottla.nodeVariables" $root | nindent 2 }}
  {{- /* Two variables of one name both stay, because a patch that removes one deletes both. The check must keep its POD_NAME. */}}
  {{- range $root.Values.extraEnvVars }}
  {{- if or (ne .name "POD_NAME") (hasPrefix "valueFrom" (last $)) }}
  - {{ toJson . }}
  {{- end }}
  {{- end }}
{{- end }}

{{- define "ottla.nodeTemplate" -}}
{{- $selector := include "ottla.selector" . | fromYaml -}}
metadata:
  labels: {{ merge dict $selector (.Values.podLabels | default dict) (.Values.commonLabels | default dict) | toJson }}
  {{- $checksum := printf "%s%s" (include "ottla.properties" .) (.Files.Get "files/start") | sha256sum }}
  annotations: {{ merge (dict "checksum/config" $checksum) .Values.podAnnotations | toJson }}
spec:
  terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
  {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" $selector) }}
  {{- $presets := dict
    "hard" (dict "requiredDuringSchedulingIgnoredDuringExecution" (list $term))
    "soft" (dict "preferredDuringSchedulingIgnoredDuringExecution" (list (dict "weight" 100 "podAffinityTerm" $term))) }}
  {{- $affinity := deepCopy (.Values.affinity | default dict) }}
  {{- if and .Values.podAntiAffinityPreset (not $affinity.podAntiAffinity) }}
  {{- $_ := set $affinity "podAntiAffinity" (get $presets .Values.podAntiAffinityPreset) }}
  {{- end }}
  {{- with $affinity }}
  affinity: {{ toJson . }}
  {{- end }}
  {{- if .Values.brokerRackAssignment }}
  topologySpreadConstraints:
    - maxSkew: 1
      topologyKey: topology.kubernetes.io/zone
      whenUnsatisfiable: DoNotSchedule
      labelSelector: {{ toJson $term.labelSelector }}
  {{- end }}
  {{- include "ottla.pod" (list . "") | nindent 2 }}
    {{- if not .Values.persistence.enabled }}
    - { name: data, emptyDir: {} }
    {{- end }}
    {{- range .Values.extraVolumes }}
    - {{ toJson . }}
    {{- end }}
  containers:
    - name: kafka
      command: [bash, /config/start]
      {{- include "ottla.nodeContainer" (list . "valueFrom: { fieldRef: { fieldPath: metadata.name } }") | nindent 6 }}
      resources: {{ toJson .Values.resources }}
      ports:
        - { name: client, containerPort: 9092 }
        - { name: controller, containerPort: 9093 }
        - { name: internal, containerPort: 9094 }
        - { name: external, containerPort: 9095 }
        - { name: registry, containerPort: 8081 }
        {{- if (.Values.proxy).enabled }}
        - { name: proxy, containerPort: 8082 }
        {{- end }}
        - { name: console, containerPort: 9021 }
        - { name: metrics, containerPort: 9404 }
      # The recovery of large logs, and the wait for the other voters, must not be interrupted.
      startupProbe:
        httpGet: { path: /live, port: metrics }
        periodSeconds: 2
        failureThreshold: 43200
      # Not /health: a restart mends no missing controller, and would take the partitions from their clients.
      livenessProbe:
        httpGet: { path: /live, port: metrics }
        timeoutSeconds: 10
        failureThreshold: 6
      readinessProbe:
        httpGet: { path: /ready, port: metrics }
        periodSeconds: 2
        timeoutSeconds: 5
{{- end }}
