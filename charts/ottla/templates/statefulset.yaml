{{- $protocol := .Values.listeners.client.protocol }}
{{- $name := include "ottla.fullname" . }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "ottla.metadata" (list . "") | nindent 2 }}
spec:
  replicas: {{ .Values.replicaCount }}
  serviceName: {{ $name }}-headless
  # No voter is ready before the others run. An upgrade still replaces one pod at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "ottla.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{ merge (include "ottla.selector" . | fromYaml) .Values.podLabels | toJson }}
      {{- $checksum := printf "%s%s" (include "ottla.properties" .) (.Files.Get "files/start") | sha256sum }}
      annotations: {{ merge (dict "checksum/config" $checksum) .Values.podAnnotations | toJson }}
    spec:
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      {{- $ofNodes := dict "matchLabels" (include "ottla.selector" . | fromYaml) }}
      {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $ofNodes | toJson }}
      {{- if eq .Values.podAntiAffinityPreset "hard" }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution: [{{ $term }}]
      {{- else if .Values.podAntiAffinityPreset }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm: {{ $term }} }]
      {{- end }}
      {{- if .Values.brokerRackAssignment }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: DoNotSchedule
          labelSelector: {{ toJson $ofNodes }}
      {{- end }}
      {{- include "ottla.pod" . | nindent 6 }}
        {{- if not .Values.persistence.enabled }}
        - name: data
          emptyDir: {}
        {{- end }}
      containers:
        - name: kafka
          command: [bash, /config/start]
          {{- include "ottla.container" . | nindent 10 }}
            - { name: data, mountPath: /data }
          resources: {{ toJson .Values.resources }}
          ports:
            - { name: client, containerPort: 9092 }
            - { name: controller, containerPort: 9093 }
            - { name: internal, containerPort: 9094 }
            - { name: external, containerPort: 9095 }
            - { name: registry, containerPort: 8081 }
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
          {{- with .Values.extraEnvVarsSecret }}
          envFrom:
            - secretRef: { name: {{ quote . }} }
          {{- end }}
          env:
            - { name: POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: POD_DOMAIN, value: {{ include "ottla.domain" . }} }
            - { name: VOTER_COUNT, value: "{{ min .Values.replicaCount 3 }}" }
            {{- include "ottla.clientVariables" (list . "$(POD_NAME).$(POD_DOMAIN)") | nindent 12 }}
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
            {{- include "ottla.password" (list . "KAFKA_CLIENT_PASSWORDS" "client-passwords") | nindent 12 }}
            {{- include "ottla.password" (list . "KAFKA_INTER_BROKER_PASSWORD" "inter-broker-password") | nindent 12 }}
            {{- include "ottla.password" (list . "KAFKA_CONTROLLER_PASSWORD" "controller-password") | nindent 12 }}
            {{- end }}
            - name: OTTLA_SCHEMA_REGISTRY_LISTENER
              value: "{{ if .Values.schemaRegistry.enabled }}{{ if hasSuffix "SSL" $protocol }}https://{{ end }}:8081{{ end }}"
            {{- if .Values.console.enabled }}
            - { name: OTTLA_CONSOLE_HOST, value: 0.0.0.0 }
            {{- end }}
            {{- with .Values.console.origin }}
            - { name: OTTLA_CONSOLE_ORIGIN, value: {{ quote . }} }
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
            {{- range .Values.extraEnvVars }}
            - {{ toJson . }}
            {{- end }}
  {{- if .Values.persistence.enabled }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: {{ .Values.persistence.size }} } }
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
  {{- end }}
