{{/* What the pods of the nodes, of the provisioning and of the test share. */}}
{{- define "ottla.pod" -}}
enableServiceLinks: false
automountServiceAccountToken: false
{{- with .Values.serviceAccount.name }}
serviceAccountName: {{ quote . }}
{{- end }}
securityContext: {{ toJson .Values.podSecurityContext }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
volumes:
  - name: config
    configMap:
      name: {{ include "ottla.fullname" . }}
  - name: tmp
    emptyDir: {}
  {{- with .Values.tls.existingSecret }}
  - name: tls
    secret:
      secretName: {{ quote . }}
  {{- end }}
{{- end }}

{{- define "ottla.container" -}}
{{- $image := .Values.image -}}
image: "{{ with $image.registry }}{{ . }}/{{ end }}{{ $image.repository }}:{{ $image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ $image.pullPolicy }}
securityContext: {{ toJson .Values.containerSecurityContext }}
workingDir: /tmp
volumeMounts:
  - { name: config, mountPath: /config, readOnly: true }
  - { name: tmp, mountPath: /tmp }
  {{- if .Values.tls.existingSecret }}
  - { name: tls, mountPath: /tls, readOnly: true }
  {{- end }}
{{- end }}

{{/* Takes the root, the name of a variable and a key of the Secret with the passwords. */}}
{{- define "ottla.password" -}}
- name: {{ index . 1 }}
  valueFrom:
    secretKeyRef: { name: {{ quote (first .).Values.sasl.existingSecret }}, key: {{ last . }} }
{{- end }}

{{/* With these variables, Ottla's commands sign in as the nodes do. Takes the root and the host of a node. */}}
{{- define "ottla.clientVariables" -}}
{{- $root := first . }}
{{- $protocol := $root.Values.listeners.client.protocol -}}
- { name: OTTLA_CLIENT_BOOTSTRAP_SERVERS, value: "{{ last . }}:9094" }
- { name: OTTLA_CLIENT_SECURITY_PROTOCOL, value: {{ $protocol }} }
{{- if hasSuffix "SSL" $protocol }}
- { name: OTTLA_CLIENT_SSL_CA_LOCATION, value: /tls/ca.crt }
- { name: OTTLA_CLIENT_SSL_CERTIFICATE_LOCATION, value: /tls/tls.crt }
- { name: OTTLA_CLIENT_SSL_KEY_LOCATION, value: /tls/tls.key }
{{- end }}
{{- if hasPrefix "SASL" $protocol }}
- { name: OTTLA_CLIENT_SASL_MECHANISM, value: PLAIN }
- { name: OTTLA_CLIENT_SASL_USERNAME, value: inter_broker_user }
{{ include "ottla.password" (list $root "OTTLA_CLIENT_SASL_PASSWORD" "inter-broker-password") }}
{{- end }}
{{- end }}

{{/* A pod that runs one script of the ConfigMap against the cluster. Takes the root and the name of the script. */}}
{{- define "ottla.scriptPod" -}}
{{- $root := first . -}}
{{ include "ottla.pod" $root }}
restartPolicy: Never
containers:
  - name: {{ last . }}
    command: [bash, /config/{{ last . }}]
    {{- include "ottla.container" $root | nindent 4 }}
    resources: { requests: { cpu: 50m, memory: 128Mi } }
    env:
      {{- $host := printf "%s-0.%s" (include "ottla.fullname" $root) (include "ottla.domain" $root) }}
      {{- include "ottla.clientVariables" (list $root $host) | nindent 6 }}
{{- end }}
